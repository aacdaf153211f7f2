"""Prints each word with the given prefix that a packet of this host carries, except on the loopback interface."""
import re
import socket
import sys

ETH_P_ALL = 3
word = re.compile(re.escape(sys.argv[1].encode()) + rb"[A-Za-z]+")
with socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL)) as link:
    link.setsockopt(socket.SOL_SOCKET, 33, 1 << 26)  # SO_RCVBUFFORCE, so that a copy of a database loses no packet
    print("ready", flush=True)
    while True:
        packet, (interface, *_) = link.recvfrom(1 << 17)
        if interface not in ("lo", *sys.argv[2:]):
            for found in word.findall(packet):
                print(found.decode(), flush=True)
