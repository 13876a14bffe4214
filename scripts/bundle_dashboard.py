#!/usr/bin/env python3
"""Bundles the dashboard; the build runs it (frontend/CMakeLists.txt).

    scripts/bundle_dashboard.py ESBUILD FOLDER

Scripts and styles go to FOLDER/assets, with a hash in each name.
"""

import gzip
import hashlib
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

SOURCES = Path(__file__).resolve().parent.parent / "frontend/static"
ENTRIES = ("app.js", "entries/*.js", "styles/*.css")
# These keep their names: browsers, the manual or the server look for them.
COPIED = ("*.svg", "*.png", "*.ico", "*.webmanifest", "fonts/*.woff2", "texts/*.json",
          "texts/staff/*.json", "service_worker.js", "styles/page.css", "styles/tokens.css")
# scripts/lint checks the sources against the supported browsers, so their syntax stays as it is.
OPTIONS = ("--bundle", "--splitting", "--format=esm", "--target=es2022", "--minify",
           "--charset=utf8", "--sourcemap", "--external:*.woff2", "--entry-names=[name]-[hash]",
           "--chunk-names=shared-[hash]", "--log-level=warning")


def sources(patterns: tuple[str, ...]) -> list[Path]:
    return sorted(path.relative_to(SOURCES) for each in patterns for path in SOURCES.glob(each))


def run_esbuild(esbuild: str, folder: Path) -> dict[str, list[str]]:
    """Returns for each entry the files that a page must load in its place."""
    with tempfile.NamedTemporaryFile() as metafile:
        subprocess.run([esbuild, *sources(ENTRIES), *OPTIONS, f"--outdir={folder}/assets",
                        f"--metafile={metafile.name}"], cwd=SOURCES, check=True)
        outputs = json.loads(Path(metafile.name).read_bytes())["outputs"]
    files = {}
    for path, output in outputs.items():
        if "entryPoint" not in output:
            continue
        # Code that several entries import is in shared files. If an entry has nothing but their
        # imports, the page names them in its place, which saves a round trip.
        has_code = any(part["bytesInOutput"] for part in output["inputs"].values())
        is_needed = has_code or output.get("exports") or path.endswith(".css")
        paths = [path] if is_needed else [shared["path"] for shared in output["imports"]]
        files[output["entryPoint"]] = [f"assets/{Path(each).name}" for each in paths]
    return files


def copy_old_browser_script(folder: Path) -> str:
    """The minifier could give this script a syntax that old browsers do not know."""
    code = (SOURCES / "old_browser.js").read_bytes()
    path = f"assets/old_browser-{hashlib.sha256(code).hexdigest()[:8]}.js"
    (folder / path).write_bytes(code)
    return path


def page_with(files: dict[str, list[str]]) -> str:
    """Repeats the line that names an entry for each of its files, and lists the other entries."""
    lines = (SOURCES / "index.html").read_text("utf-8").splitlines(keepends=True)
    loaded_later = {}
    for entry, paths in files.items():
        for number, line in enumerate(lines):
            if f'"{entry}"' in line:
                lines[number] = "".join(line.replace(f'"{entry}"', f'"{path}"') for path in paths)
                break
        else:
            [loaded_later[entry]] = paths
    names = json.dumps(loaded_later, separators=(",", ":"), sort_keys=True)
    return "".join(lines).replace('id="files">{}', f'id="files">{names}')


def main(esbuild: str, folder: Path) -> None:
    files = run_esbuild(esbuild, folder)
    files["old_browser.js"] = [copy_old_browser_script(folder)]
    (folder / "index.html").write_text(page_with(files), "utf-8")
    for path in sources(COPIED):
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(SOURCES / path, folder / path)
    # The server would otherwise compress these files at each start.
    for path in list(folder.rglob("*")):
        if path.suffix in (".js", ".css", ".json", ".map"):
            Path(f"{path}.gz").write_bytes(gzip.compress(path.read_bytes(), mtime=0))
        if path.suffix == ".map":  # only developers load them, so the compressed form is enough
            path.unlink()


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]).resolve())
