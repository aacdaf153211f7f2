"""Appends numbered lines to one file under flock, and to another under an fcntl lock.

Each line is written at the end that was read before a pause, so two nodes overwrite each other's lines unless the lock
excludes them. A line is acknowledged on the serial console, which the host records even if the guest loses power.
"""
import fcntl
import itertools
import os
import socket
import threading
import time

WRITER = f'{socket.gethostname()}-{time.time_ns()}'
CONSOLE = os.open('/dev/ttyS0', os.O_WRONLY | os.O_NOCTTY)


def append(name, lock):
    file = os.open(f'/srv/shared/{name}', os.O_RDWR | os.O_CREAT)
    for number in itertools.count(1):
        lock(file, fcntl.LOCK_EX)
        end = os.lseek(file, 0, os.SEEK_END)
        time.sleep(0.3)
        os.pwrite(file, f'{name} {WRITER} {number}\n'.encode(), end)
        os.fsync(file)
        lock(file, fcntl.LOCK_UN)
        os.write(CONSOLE, f'appended <{name} {WRITER} {number}>\n'.encode())
        time.sleep(0.5)


threading.Thread(target=append, args=('flock', fcntl.flock)).start()
append('fcntl', fcntl.lockf)
