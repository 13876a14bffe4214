"""Starts Caddy or nginx with HTTPS in front of a Gavel, with the configuration that is shipped."""

from __future__ import annotations

import contextlib
import os
import resource
import shutil
import ssl
import subprocess
import sys
import urllib.request
from pathlib import Path
from typing import Iterator

import servers
from servers import Server, ServerError

SHIPPED = Path(__file__).resolve().parents[2] / "services/runner/deploy"
NAME = "localhost"
SETTINGS = {"TRUSTED_PROXIES": "127.0.0.1"}  # of the Gavel behind a proxy

# Debian's nginx.conf as far as it matters, with the limits that the manual asks for.
NGINX_FRAME = """{user}
daemon off;
pid nginx.pid;
error_log stderr;
worker_processes auto;
worker_rlimit_nofile {files};
events {{ worker_connections {files}; }}
http {{
access_log access.log;
{site}
}}
"""


def installed() -> list[str]:
    """The proxies that can be measured."""
    found = [name for name in ("Caddy", "nginx") if shutil.which(name.lower())]
    if len(found) < 2:
        print("a proxy is missing; as root: apt-get install caddy nginx", file=sys.stderr)
    return found


def shipped(file: str, gavel: Server, *changes: tuple[str, str]) -> str:
    """The file for this Gavel. The measuring tools ask for /api, so it loses the path /gavel."""
    (_, environment), = gavel.commands.values()
    text = (SHIPPED / file).read_text(encoding="utf-8")
    for old, new in (*changes, ("/gavel/", "/"), ("auctions.example.org", NAME),
                     ("127.0.0.1:8080", f"127.0.0.1:{environment['FRONTEND_PORT']}")):
        if old not in text:
            raise ServerError(f"{file} no longer has {old!r}")
        text = text.replace(old, new)
    return text


def caddy(folder: Path, port: str, gavel: Server) -> tuple[list[str], dict[str, str]]:
    site = f"\nhttps://{NAME}:{port} {{\n\tbind 127.0.0.1\n\ttls {folder}/cert {folder}/key"
    text = shipped("Caddyfile", gavel, ("\nauctions.example.org {", site),
                   ("\tredir /gavel /gavel/\n", ""))
    options = "{\n\tadmin off\n\tauto_https disable_redirects\n}\n"
    (folder / "Caddyfile").write_text(options + text, encoding="utf-8")
    return (["caddy", "run", "--config", str(folder / "Caddyfile")],
            {"XDG_DATA_HOME": str(folder), "XDG_CONFIG_HOME": str(folder)})


def nginx(folder: Path, port: str, gavel: Server) -> tuple[list[str], dict[str, str]]:
    site = shipped("nginx.conf", gavel, ("listen 443", f"listen 127.0.0.1:{port}"),
                   ("/etc/ssl/auctions.example.org.pem", f"{folder}/cert"),
                   ("/etc/ssl/auctions.example.org.key", f"{folder}/key"))
    temporary = "".join(f"{kind}_temp_path {folder}/{kind};\n"
                        for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    files = min(resource.getrlimit(resource.RLIMIT_NOFILE)[1], 30_000)
    (folder / "nginx.conf").write_text(NGINX_FRAME.format(
        user="user root;" if os.getuid() == 0 else "", files=files, site=temporary + site),
        encoding="utf-8")
    return ["nginx", "-p", str(folder), "-c", str(folder / "nginx.conf")], {}


@contextlib.contextmanager
def in_front_of(gavel: Server, proxy: str | None) -> Iterator[Server]:
    """The server that guests connect to: the proxy, or for None the Gavel itself."""
    if proxy is None:
        yield gavel
        return
    folder = gavel.folder / "proxy"
    folder.mkdir()
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={NAME}", "-addext",
                    f"subjectAltName=DNS:{NAME}", "-keyout", folder / "key", "-out",
                    folder / "cert"], check=True, capture_output=True)
    trust = ssl.create_default_context(cafile=folder / "cert")

    def is_ready(url: str) -> bool:
        urllib.request.urlopen(f"{url}/readyz", timeout=5, context=trust).close()
        return True

    port = servers.port_of(servers.free_urls(1)[0])
    command = {"Caddy": caddy, "nginx": nginx}[proxy](folder, port, gavel)
    with Server(folder, {proxy: command}, [f"https://{NAME}:{port}"], is_ready) as started:
        yield started


def memory_mb(server: Server) -> float:
    """Of its process and that one's children. Shared pages count in part (PSS)."""
    children = "".join(path.read_text(encoding="ascii")
                       for path in Path(f"/proc/{server.pid}/task").glob("*/children"))
    rollups = (Path(f"/proc/{pid}/smaps_rollup").read_text(encoding="ascii")
               for pid in (server.pid, *children.split()))
    return sum(int(rollup.partition("Pss:")[2].split()[0]) for rollup in rollups) / 1e3
