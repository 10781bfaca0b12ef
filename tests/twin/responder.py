"""A node's UDP service, which echoes each datagram: responder.py PORT ADDRESS...

It has a socket for each address, so that an answer comes from the address that was asked.
"""

import select
import socket
import sys

IP_FREEBIND = 15


def listen(address, port):
    opened = socket.socket(type=socket.SOCK_DGRAM)
    opened.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
    opened.bind((address, port))
    return opened


sockets = [listen(address, int(sys.argv[1])) for address in sys.argv[2:]]
while True:
    for ready in select.select(sockets, [], [])[0]:
        ready.sendto(*ready.recvfrom(64))
