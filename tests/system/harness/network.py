"""Networks for the nodes of a cluster: ports on loopback, or a network namespace for each node,
between which packets can be dropped in one or both directions.

A bridge in a network namespace of this process connects the nodes. So they are invisible to other
processes, several tests can run at a time, and the kernel removes everything with the process.
"""

from __future__ import annotations

import ctypes
import os
import subprocess
import tempfile
from pathlib import Path
from typing import Callable

from .gavel_process import free_port
from .http_client import HOST

CLONE_NEWNS = 0x00020000
CLONE_NEWUSER = 0x10000000
CLONE_NEWNET = 0x40000000
NODE_PORT = 9001
SUBNET = "10.77.0"
IPV6_PREFIX = "fd77::"
HUB = "hub0"
NAMED_NAMESPACES = Path("/run/netns")
DROP_PRIORITY = "5"
TRIAL_NODE = 253

_libc = ctypes.CDLL(None, use_errno=True)


def _run(*command: str) -> None:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise OSError(f"{' '.join(command)}: {done.stderr.strip() or done.stdout.strip()}")


def _unshare(flags: int) -> None:
    if _libc.unshare(flags) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def _become_root_of_a_user_namespace() -> None:
    user, group = os.geteuid(), os.getegid()
    _unshare(CLONE_NEWUSER)
    Path("/proc/self/setgroups").write_text("deny")
    Path("/proc/self/uid_map").write_text(f"0 {user} 1")
    Path("/proc/self/gid_map").write_text(f"0 {group} 1")


def _enter(namespace: Path) -> None:
    with open(namespace) as file:
        if _libc.setns(file.fileno(), CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), "setns")


class LoopbackNetwork:
    """Each node has its own port. No link can be cut."""

    def place(self, _node: int) -> tuple[str, int]:
        return HOST, free_port()

    def enter(self, _node: int) -> Callable[[], None] | None:
        return None


class NamespaceNetwork:
    """Each node has its own address. To cut a link, the routing rules of the receiver drop all
    packets from the sender."""

    HUB_ADDRESS = f"{SUBNET}.254"  # of the test itself
    _why_not: str | None = None

    def __init__(self) -> None:
        self._nodes: set[int] = set()
        self._cut: set[tuple[int, int]] = set()
        self._blocks: list[tuple[int, list[str]]] = []

    @classmethod
    def why_not(cls) -> str:
        """"" if this process has namespaces, else the reason why not.
        REQUIRES: this is the only thread; it moves into the new namespaces"""
        if cls._why_not is None:
            try:
                cls._prepare()
                cls._why_not = ""
            except OSError as error:
                cls._why_not = f"this machine allows no network namespaces: {error}"
        return cls._why_not

    @classmethod
    def _prepare(cls) -> None:
        if os.geteuid() != 0:
            _become_root_of_a_user_namespace()
        _unshare(CLONE_NEWNS | CLONE_NEWNET)
        _run("mount", "--make-rprivate", "/")
        # An ordinary user cannot make the folder in the machine's /run.
        _run("mount", "-t", "tmpfs", "tmpfs", str(NAMED_NAMESPACES.parent))
        NAMED_NAMESPACES.mkdir()
        _run("ip", "link", "set", "lo", "up")
        _run("ip", "link", "add", HUB, "type", "bridge")
        _run("ip", "address", "add", f"{cls.HUB_ADDRESS}/24", "dev", HUB)
        _run("ip", "link", "set", HUB, "up")
        cls().place(TRIAL_NODE)  # a container can allow the above and forbid this
        _run("ip", "netns", "delete", cls._name(TRIAL_NODE))

    def place(self, node: int) -> tuple[str, int]:
        name = self._name(node)
        if not (NAMED_NAMESPACES / name).exists():
            _run("ip", "netns", "add", name)
            _run("ip", "link", "add", f"veth{node}", "type", "veth", "peer", "name", "eth0",
                 "netns", name)
            _run("ip", "link", "set", f"veth{node}", "master", HUB, "up")
            self._ip(node, "address", "add", f"{self._address(node)}/24", "dev", "eth0")
            self._ip(node, "link", "set", "lo", "up")
            self._ip(node, "link", "set", "eth0", "up")
            # Local addresses are looked up after the rules that drop packets.
            self._ip(node, "rule", "add", "pref", "10", "lookup", "local")
            self._ip(node, "rule", "del", "pref", "0")
        self._nodes.add(node)
        return self._address(node), NODE_PORT

    def enter(self, node: int) -> Callable[[], None]:
        return lambda: _enter(NAMED_NAMESPACES / self._name(node))

    def cut(self, sender: int, receiver: int) -> None:
        """Drops all further packets from `sender` to `receiver`."""
        if (sender, receiver) not in self._cut:
            self._drop("add", sender, receiver)
            self._cut.add((sender, receiver))

    def partition(self, *sides: set[int]) -> None:
        """Drops all packets between these groups."""
        for side in sides:
            for other in sides:
                for sender in side if side is not other else ():
                    for receiver in other:
                        self.cut(sender, receiver)

    def block_port(self, receiver: int, port: int, sender: int | None = None) -> None:
        """Drops the packets to this port, of one node or of all. The receiver's own calls pass."""
        rule = ["pref", DROP_PRIORITY, "from", "all" if sender is None else self._address(sender),
                "iif", "eth0", "ipproto", "tcp", "dport", str(port), "blackhole"]
        self._ip(receiver, "rule", "add", *rule)
        self._blocks.append((receiver, rule))

    def reset_connections(self, node: int) -> None:
        """Ends the node's TCP connections, if the kernel supports that."""
        _run("ss", "--net", self._name(node), "--kill", "--tcp", "state", "established")

    def add_ipv6(self, node: int | None) -> str:
        """Gives a node that has its place an IPv6 address too; with None, the test itself."""
        address = f"{IPV6_PREFIX}{node or 254}"
        where = ("-n", self._name(node)) if node else ()
        _run("ip", *where, "address", "replace", f"{address}/64", "dev", "eth0" if node else HUB,
             "nodad")
        return address

    @classmethod
    def replace_file(cls, path: str, text: str) -> None:
        """Hides a file of the machine from this process and its children."""
        assert cls._why_not == "", "only in the mount namespace of this process"
        with tempfile.NamedTemporaryFile("w", dir=NAMED_NAMESPACES.parent, delete=False) as file:
            file.write(text)
        os.chmod(file.name, 0o644)
        _run("mount", "--bind", file.name, path)

    def heal(self) -> None:
        for receiver, rule in self._blocks:
            self._ip(receiver, "rule", "del", *rule)
        self._blocks.clear()
        for sender, receiver in sorted(self._cut):
            self._drop("del", sender, receiver)
        self._cut.clear()

    def _drop(self, verb: str, sender: int, receiver: int) -> None:
        self._ip(receiver, "rule", verb, "pref", DROP_PRIORITY, "from", self._address(sender),
                 "blackhole")

    @staticmethod
    def _name(node: int) -> str:
        return f"node{node}"

    @staticmethod
    def _address(node: int) -> str:
        return f"{SUBNET}.{node}"

    def _ip(self, node: int, *arguments: str) -> None:
        _run("ip", "-n", self._name(node), *arguments)
