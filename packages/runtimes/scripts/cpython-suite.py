"""Runs one module of CPython's test suite in the sandbox, and prints the outcome as JSON: cpython-suite.py test_math"""

import importlib
import io
import json
import os
import sys
import types
import unittest
from importlib.machinery import FrozenImporter, PathFinder

# Before tests swap `datetime` for its version in Python.
import _local_time, _strftime, zoneinfo

# Each of these would end its module's job, by a crash or at the compute limit. They count as failed.
FATAL = (
    "test_csv.TestSniffer.test_sniff_quoted_single_column",
    "test_csv.TestSniffer.test_sniff_regex_backtracking",
    "test_csv.TestSniffer.test_sniff_single_column",
    "test_csv.TestSniffer.test_sniff_space_delimiter",
    "test_lzma.CompressorDecompressorTestCase.test_compressor_bigmem",
    "test_lzma.CompressorDecompressorTestCase.test_decompressor_bigmem",
    "test_pyexpat.ElementDeclHandlerTest.test_deeply_nested_content_model",
    "test_tarfile.LzmaWriteTest.test_cwd",
    "test_zipfile.EncodedMetadataTests.test_malformed_paths",
    "test_zipfile.LzmaBoundedDecompressTests",
    "test_zipfile.LzmaTestsWithRandomBinaryFiles",
)


class SourceFinder:
    """Tests import modules again to compare C with Python, but the interpreter keeps no code of imported ones."""

    @staticmethod
    def find_spec(name, path=None, target=None):
        try:
            FrozenImporter.find_spec(name)
            if name not in ("_pydecimal", "_pyio"):
                return None
        except ImportError:
            pass
        return PathFinder.find_spec(name, ["/".join(["/cpython", *name.split(".")[:-1]])])


class Result(unittest.TestResult):
    def startTest(self, test):
        # Shows where a job was when it reached a limit.
        os.write(2, f"{test.id()}\n".encode())
        if test.id().removeprefix("test.").startswith(FATAL):
            test.setUp = lambda: test.fail("would end the job")
        super().startTest(test)


# Tests would call C with it.
sys.modules["ctypes"] = None
if sys.argv[1] == "test_sqlite3":
    sys.modules["_testcapi"] = types.SimpleNamespace(INT_MAX=2**31 - 1, ULLONG_MAX=2**64 - 1)
sys.meta_path.insert(1, SourceFinder)
report, sys.stdout = sys.stdout, io.TextIOWrapper(io.BytesIO())
os.chdir("/tmp")
result = Result()
outcome = {}
try:
    from test import support

    # Without the tests that need a network, much memory or much time.
    support.use_resources = []
    support.verbose = 0
    # They ask for sockets only because an event loop usually has some.
    support.has_socket_support = sys.argv[1].startswith(("test_asyncio.", "test_asyncgen", "test_contextlib_async"))
    support._run_suite = lambda suite: suite.run(result)
    module = importlib.import_module(f"test.{sys.argv[1]}")
    if hasattr(module, "test_main"):
        module.test_main()
    else:
        unittest.defaultTestLoader.loadTestsFromModule(module).run(result)
except Exception as error:
    outcome["unavailable"] = f"{type(error).__name__}: {error}"

# A test with subtests counts once.
problems = {getattr(test, "test_case", test).id(): trace[-600:] for test, trace in result.errors + result.failures}
parts = ("_SubTest", "_ErrorHolder")
skipped = {test.id(): reason for test, reason in result.skipped if type(test).__name__ not in parts}
# A class whose setup fails counts as one test, which unittest doesn't count as run.
run = result.testsRun + sum(" (" in name and name.startswith(("setUp", "tearDown")) for name in problems)
json.dump(outcome | {"passed": run - len(problems) - len(skipped), "failed": problems, "skipped": skipped}, report)
report.flush()
os._exit(0)
