#!/usr/bin/python3 -S
"""Requests / from ADDRESS at a fixed interval, once on a new connection and once on a kept one.

Usage: page_probe.py ADDRESS INTERVAL_MS LIMIT_MS. Prints "SENT_EPOCH_MS new|kept ok|failed".

The kept connections take turns, so that each is used once a second. As in a client's pool, one that the server has
closed or reset while it was idle is replaced without a failure. No request is repeated.
"""
import select, socket, sys, time

address, interval, limit = sys.argv[1], int(sys.argv[2]) / 1000, int(sys.argv[3]) / 1000
# Both map a connection to the time of its request and to its place in the pool, if it has one.
connecting, reading = {}, {}
pool = {}


def ask(place):
    connection = pool.pop(place, None)
    if connection and select.select([connection], [], [], 0)[0]:
        connection.close()
        connection = None
    if not connection:
        connection = socket.socket(socket.AF_INET, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        connection.connect_ex((address, 80))
    connecting[connection] = (time.time(), place)


def report(connection, is_served):
    sent, place = connecting.pop(connection, None) or reading.pop(connection)
    if is_served and place is not None:
        pool[place] = connection
    else:
        connection.close()
    print('%d %s %s' % (sent * 1000, 'new' if place is None else 'kept', 'ok' if is_served else 'failed'))


due, turn = 0.0, 0
while True:
    now = time.time()
    if now >= due:
        due = now + interval
        turn = (turn + 1) % round(1 / interval)
        sys.stdout.flush()
        ask(None)
        ask(turn)
    readable, connected, _ = select.select(list(reading), list(connecting), [], max(0, due - time.time()))
    for connection in readable + connected:
        try:
            if connection in reading:
                report(connection, connection.recv(4096).startswith(b'HTTP/1.1 200'))
            else:
                connection.send(b'HEAD / HTTP/1.1\r\nHost: bench\r\n\r\n')
                reading[connection] = connecting.pop(connection)
        except OSError:
            report(connection, False)
    for connection, (sent, _) in [*connecting.items(), *reading.items()]:
        if now - sent >= limit:
            report(connection, False)
