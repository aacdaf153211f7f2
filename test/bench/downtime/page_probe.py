#!/usr/bin/python3 -S
"""Requests / from ADDRESS at a fixed interval, each time on a new connection. Prints "SENT_EPOCH_MS ok|failed".

Usage: page_probe.py ADDRESS INTERVAL_MS LIMIT_MS.
"""
import select, socket, sys, time

address, interval, limit = sys.argv[1], int(sys.argv[2]) / 1000, int(sys.argv[3]) / 1000
connecting, reading = {}, {}


def report(connection, is_served):
    sent = connecting.pop(connection, None) or reading.pop(connection)
    connection.close()
    print('%d %s' % (sent * 1000, 'ok' if is_served else 'failed'), flush=True)


due = 0.0
while True:
    now = time.time()
    if now >= due:
        due = now + interval
        connection = socket.socket(socket.AF_INET, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
        connection.connect_ex((address, 80))
        connecting[connection] = now
    readable, connected, _ = select.select(list(reading), list(connecting), [], max(0, due - time.time()))
    for connection in readable + connected:
        try:
            if connection in reading:
                report(connection, connection.recv(4096).startswith(b'HTTP/1.1 200'))
            else:
                connection.send(b'GET / HTTP/1.0\r\n\r\n')
                reading[connection] = connecting.pop(connection)
        except OSError:
            report(connection, False)
    for connection, sent in [*connecting.items(), *reading.items()]:
        if now - sent >= limit:
            report(connection, False)
