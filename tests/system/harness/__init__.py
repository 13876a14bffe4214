"""Shared by the system tests: processes, HTTP, event streams, and waits for conditions."""

import sys
from pathlib import Path

# Test files import base classes from each other, also across folders.
sys.path += sorted({str(file.parent)
                    for file in Path(__file__).resolve().parents[1].rglob("test_*.py")})
