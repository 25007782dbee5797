"""Runs tests of numpy or pandas with pytest in the sandbox, and prints the outcome as JSON: package-suite.py PATHS…"""

import collections
import io
import json
import os
import sys

import numpy.fft
import pandas

# The interpreter has the packages without their tests.
for name, module in list(sys.modules.items()):
    if name.startswith(("numpy", "pandas")) and "__path__" in vars(module):
        module.__path__.append(f"/suite/{name.replace('.', '/')}")
# pandas' tests import it, although few of them use it.
sys.modules["mmap"] = pandas.io.common.mmap

report, sys.stdout = sys.stdout, io.TextIOWrapper(io.BytesIO())
os.chdir("/tmp")
outcome = {"passed": 0, "failed": {}, "skipped": collections.Counter()}


class Recorder:
    def pytest_runtest_logstart(self, nodeid):
        # Shows where a job was when it crashed.
        os.write(2, f"{nodeid}\n".encode())

    def pytest_runtest_logreport(self, report):
        if report.failed:
            outcome["failed"][report.nodeid] = report.longreprtext[-900:]
        elif report.skipped:
            outcome["skipped"]["expected to fail" if hasattr(report, "wasxfail") else report.longrepr[2]] += 1
        elif report.when == "call":
            outcome["passed"] += 1

    pytest_collectreport = pytest_runtest_logreport


import pytest

options = "-qq --no-summary --assert=plain --tb=native --capture=sys --continue-on-collection-errors --basetemp=/tmp/tests"
without = [f"-pno:{plugin}" for plugin in ("cacheprovider", "faulthandler", "hypothesispytest", "unraisableexception")]
# pandas' source archive lacks the data files. This skips the tests that need them.
if "pandas" in sys.argv[1]:
    options += " --no-strict-data-files"
status = pytest.main([*options.split(), *without, "-m", "not slow and not network", *sys.argv[1:]], [Recorder()])
if status > pytest.ExitCode.TESTS_FAILED:
    sys.stdout.seek(0)
    sys.exit(f"{sys.stdout.read()}\npytest ended with {status!r}")

json.dump(outcome, report)
report.flush()
os._exit(0)
