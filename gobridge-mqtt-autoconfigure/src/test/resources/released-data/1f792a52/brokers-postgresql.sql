INSERT INTO GOBRIDGE_SESSION_BROKER (inbox_id, holder, addresses, cluster_id, reached, connection_state, second_connection) VALUES (565733568907588516, 'replica (a181e7f5)', 'tcp://127.0.0.1:10895', 'north', true, 'CONNECTED', 'COEXISTS');
INSERT INTO GOBRIDGE_OUTBOX_BROKER (outbox, addresses, cluster_id) VALUES ('commands', 'tcp://127.0.0.1:10895', 'north');
