"""Usage: ipmi_relay.py ADDRESS PORT. Relays IPMI datagrams from port 623 to ipmi_sim on PORT.

It answers "Get Channel Cipher Suites" itself. ipmi_sim ignores that request, which costs each ipmitool run 10 s."""
import select, socket, sys

SESSIONLESS = bytes.fromhex('0600ff07 0600 00000000 00000000')
address, port = sys.argv[1], int(sys.argv[2])
front = socket.socket(type=socket.SOCK_DGRAM)
front.bind((address, 623))
clients = {}


def cipher_suites(sequence):
    """Offers suite 3: HMAC-SHA1 and AES."""
    body = bytes([0x20, sequence]) + bytes.fromhex('54 00 01 c003014181')
    message = bytes.fromhex('811c63') + body + bytes([-sum(body) & 0xff])
    return SESSIONLESS + len(message).to_bytes(2, 'little') + message


while True:
    for ready in select.select([front, *clients], [], [])[0]:
        data, sender = ready.recvfrom(2000)
        if ready is not front:
            front.sendto(data, clients[ready])
        elif data.startswith(SESSIONLESS) and data[21:22] == b'\x54':
            front.sendto(cipher_suites(data[20]), sender)
        else:
            back = next((each for each in clients if clients[each] == sender), None)
            back = back or socket.socket(type=socket.SOCK_DGRAM)
            clients[back] = sender
            back.sendto(data, (address, port))
