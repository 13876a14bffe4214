"""A name server for the machines of a NamespaceNetwork.

REQUIRES: NamespaceNetwork.why_not() has returned "".
"""

from __future__ import annotations

import ipaddress
import socketserver
import struct
import threading

from .network import NamespaceNetwork

DNS_PORT, HEADER_BYTES = 53, 12
RECORD_TYPES = {4: 1, 6: 28}  # A and AAAA, by the version of IP
RESPONSE, SERVER_FAILURE, UNKNOWN_NAME = 0x8180, 2, 3
NAME_OF_QUESTION = 0xC000 | HEADER_BYTES


class NameServer(socketserver.UDPServer):
    """Answers from `addresses` (RFC 1035), or with a failure while `fails` is set."""

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            question, connection = self.request
            connection.sendto(self.server.answer(question), self.client_address)

    def __init__(self) -> None:
        NamespaceNetwork.replace_file("/etc/resolv.conf",
                                      f"nameserver {NamespaceNetwork.HUB_ADDRESS}\n")
        super().__init__((NamespaceNetwork.HUB_ADDRESS, DNS_PORT), self.Handler)
        self.addresses: dict[str, list[str]] = {}
        self.fails = False
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def close(self) -> None:
        self.shutdown()
        self.server_close()

    def answer(self, question: bytes) -> bytes:
        labels, at = [], HEADER_BYTES
        while question[at]:
            labels.append(question[at + 1:at + 1 + question[at]].decode())
            at += 1 + question[at]
        [wanted] = struct.unpack_from("!H", question, at + 1)
        known = self.addresses.get(".".join(labels))
        code = SERVER_FAILURE if self.fails else 0 if known else UNKNOWN_NAME
        records = [struct.pack("!HHHIH", NAME_OF_QUESTION, wanted, 1, 0, len(one.packed)) +
                   one.packed
                   for one in map(ipaddress.ip_address, [] if code else known)
                   if RECORD_TYPES[one.version] == wanted]
        header = question[:2] + struct.pack("!HHHHH", RESPONSE | code, 1, len(records), 0, 0)
        return header + question[HEADER_BYTES:at + 5] + b"".join(records)
