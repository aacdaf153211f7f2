"""ping_client.py INTERVAL_MS ADDRESS...: pings all addresses at every interval, as root.

Ten times a second it prints three numbers in milliseconds: the time, the longest gap between two replies of one address
that has ended since the previous line, and the longest time for which an address is silent now.
"""

import select
import socket
import struct
import sys
import time

REPORT_S = 0.1
ECHO = {socket.AF_INET: (8, 0), socket.AF_INET6: (128, 129)}
SO_SNDBUFFORCE, SO_RCVBUFFORCE = 32, 33


def request(family, number):
    kind = ECHO[family][0]
    # The kernel computes the checksum of ICMPv6 only.
    checksum = 0xFFFF - (kind << 8) - number if family == socket.AF_INET else 0
    return struct.pack("!BBHHH", kind, 0, checksum, 0, number)


sockets = {
    socket.AF_INET: socket.socket(socket.AF_INET, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.IPPROTO_ICMP),
    socket.AF_INET6: socket.socket(socket.AF_INET6, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.IPPROTO_ICMPV6),
}
for each in sockets.values():
    each.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 24)
    # Requests that wait for an unresolved neighbour must not keep the others from being sent.
    each.setsockopt(socket.SOL_SOCKET, SO_SNDBUFFORCE, 1 << 26)
interval_s = int(sys.argv[1]) / 1000
targets = [socket.getaddrinfo(address, None)[0] for address in sys.argv[2:]]
requests = [(sockets[family], request(family, number), to) for number, (family, *_, to) in enumerate(targets)]
replied = [time.time()] * len(targets)
longest = next_round = next_report = 0


def receive(source):
    global longest
    while True:
        try:
            packet = source.recv(256)
        except BlockingIOError:
            return
        message = packet[20:] if source.family == socket.AF_INET else packet
        if message[0] == ECHO[source.family][1]:
            number, at = message[6] << 8 | message[7], time.time()
            longest = max(longest, at - replied[number])
            replied[number] = at


while True:
    now = time.time()
    if now >= next_report:
        print(round(now * 1000), round(longest * 1000), round((now - min(replied)) * 1000), flush=True)
        longest, next_report = 0, now + REPORT_S
    if now >= next_round:
        next_round = now + interval_s
        for source, packet, to in requests:
            try:
                source.sendto(packet, to)
            except OSError:
                pass  # An address that cannot be reached shows as a gap.
    for source in select.select(sockets.values(), [], [], max(0, next_round - time.time()))[0]:
        receive(source)
