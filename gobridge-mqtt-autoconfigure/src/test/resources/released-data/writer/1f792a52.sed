# Adapts copies of the earlier writers to 1f792a52, after cf3a79a6.sed.
s/directory, 1 << 20, 8, 1 << 20)/directory, 1 << 20, 1 << 20)/
s/inbox.reader(plant, /inbox.reader(plant, 8, /
