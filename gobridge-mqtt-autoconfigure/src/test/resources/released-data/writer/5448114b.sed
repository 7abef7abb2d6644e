# Adapts copies of the earlier writers to 5448114b, after c43941ba.sed.
s/new SixthFixtureWriter/new SeventhFixtureWriter/
s/private \(static final SessionClock CLOCK\)/protected \1/
s/entries.get(1).position()/entries.get(1).key()/
