"""Writes to whichever of the given servers is the primary, and prints `VALUE EPOCH_MS HOST` for each commit."""

import itertools
import sys
import threading
import time

import psycopg2

# Between two commits, and between two attempts on a server that is down or a replica. Seconds.
WRITE_PAUSE = 0.01
RETRY_PAUSE = 0.025
# A connection to a lost node has to end, so that the node is used again after its return.
TIMEOUTS = "connect_timeout=2 tcp_user_timeout=3000 keepalives_idle=1 keepalives_interval=1"

values = itertools.count(1)
output = threading.Lock()


def write(cursor, host):
    while True:
        cursor.execute("select pg_is_in_recovery()")
        if not cursor.fetchone()[0]:
            break
        time.sleep(RETRY_PAUSE)
    while True:
        value = next(values)
        cursor.execute("insert into written values (%s)", (value,))
        with output:
            print(value, round(time.time() * 1000), host, flush=True)
        time.sleep(WRITE_PAUSE)


def use(host):
    while True:
        connection = None
        try:
            connection = psycopg2.connect(f"host={host} user=postgres {TIMEOUTS}")
            connection.autocommit = True
            write(connection.cursor(), host)
        except psycopg2.Error:
            if connection:
                connection.close()
            time.sleep(RETRY_PAUSE)


for server in sys.argv[1:]:
    threading.Thread(target=use, args=(server,)).start()
