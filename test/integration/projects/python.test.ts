import assert from "node:assert/strict";
import { test } from "node:test";
import { loadProgram } from "@quorate/sdk/node";
import { assertCode } from "@quorate/testkit";
import { keccak256, stringToHex } from "viem";
import { enterProject, installInVenv, preview, readSent, SITE_PACKAGES, writeFiles } from "./project-folder.ts";

const SPLIT = `from pathlib import Path
import settings
path = Path(__file__).parent / "excluded.txt"
excluded = path.read_text().split() if path.exists() else []
holders = [each for each in Path("data/Zählung.txt").read_text().split() if each not in excluded]
print(settings.POOL // len(holders))`;

test("a script finds the list beside it, and stops if that isn't sent", async (t) => {
  enterProject(t, {
    "scripts/split.py": SPLIT,
    "scripts/settings.py": "POOL = 1200",
    "scripts/excluded.txt": "d",
    "data/Zählung.txt": "a b c d",
  });
  const program = "scripts/split.py";

  for (const runtime of [undefined, "python-3.11"]) {
    const result = await preview({ program, runtime, data: ["data", "scripts/excluded.txt"] });
    assert.deepEqual(result, { exitCode: 0, text: "400\n", files: {}, errors: "", warnings: "" });
  }
  const { details } = await assertCode(preview({ program, data: "data" }), "PROJECT_INCOMPLETE");
  assert.equal(details?.files, "scripts/excluded.txt");
});

test("a package's module runs as with -m, unless it imports a neighbor as a script does", async (t) => {
  const show = "import os, sys\nprint(__package__, os.path.relpath(sys.path[0]), sys.argv[1:], VALUE)";
  enterProject(t, {
    "my-tools/core/__init__.py": "",
    "my-tools/core/relative.py": `from ..shared import VALUE\n${show}`,
    "my-tools/shared.py": "VALUE = 1",
    "app/__init__.py": "",
    "app/absolute.py": `from app.helper import VALUE\n${show}`,
    "app/script.py": `from helper import VALUE\n${show}`,
    "app/helper.py": "from statistics import VALUE",
    "app/statistics.py": "VALUE = 2",
    "statistics.py": "VALUE = 3",
  });
  const run = async (program: string) => (await preview({ program, args: ["x"] })).text;

  assert.equal(await run("my-tools/core/relative.py"), "my-tools.core . ['x'] 1\n");
  assert.equal(await run("app/absolute.py"), "app . ['x'] 3\n");
  assert.equal(await run("app/script.py"), "None app ['x'] 2\n");
});

test("a package's module says what it would find as a script, and can be run as one", async (t) => {
  const code = "import importlib\nprint(importlib.import_module('config').NAME)";
  enterProject(t, {
    "tools/__init__.py": "",
    "tools/a.py": code,
    "tools/config.py": "NAME = 1",
    "config.py": "NAME = 2",
  });
  const source = { program: "tools/a.py", data: "tools" };

  assert.match(
    (await assertCode(preview(source), "PROJECT_INCOMPLETE")).message,
    /^.*find tools\/config\.py.*PYTHONPATH":"tools/,
  );
  assert.equal((await preview({ ...source, env: { PYTHONPATH: "tools" } })).text, "1\n");
});

test("a project's own module comes before the built-in one of that name", async (t) => {
  enterProject(t, {
    "a.py": "import sys\nsys.path.insert(0, 'lib')\nimport statistics, sha3\nprint(statistics.OWN, sha3.OWN)",
    "b.py": "import secrets",
    "lib/statistics.py": "OWN = 1",
    "sha3.py": "OWN = 2",
    "secrets.py": "",
  });

  assert.equal((await preview({ program: "a.py", data: "lib" })).text, "1 2\n");
  assert.equal(
    (await assertCode(preview({ program: "a.py" }), "PROJECT_INCOMPLETE")).details?.files,
    "lib/statistics.py",
  );
  assert.match(
    (await assertCode(preview({ program: "b.py" }), "PROJECT_INCOMPLETE")).message,
    /secrets\.py, which may hold/,
  );
});

test("the result has what the program wrote, and none of what was sent", async (t) => {
  const code = `import os, sqlite3
print(sorted(os.listdir("dev")), os.path.exists("tmp"), os.path.exists("data"))
os.makedirs("data/new")
unclosed = open("data/new/a.txt", "w"); unclosed.write("a")
appended = open("log.txt", "a"); appended.write("2")
open("out/b.txt", "w").write(open("project/in.txt").read())
open("same.txt", "w").write("3")
open(os.devnull, "w").write("c")`;
  enterProject(t, {
    "a.py": code,
    "log.txt": "1",
    "kept.txt": "",
    "same.txt": "3",
    "out/": "",
    "dev/x.txt": "",
    "project/in.txt": "b",
  });

  const result = await preview({ program: "a.py", data: ["log.txt", "kept.txt", "same.txt", "out", "dev", "project"] });
  assert.partialDeepStrictEqual(result, { text: "['x.txt'] False False\n", warnings: "" });
  assert.deepEqual(result.files, { "data/new/a.txt": "a", "log.txt": "12", "out/b.txt": "b", "same.txt": "3" });
});

test("a module on a changed sys.path stops the run, even if its import is optional", async (t) => {
  const code = "import sys\nsys.path.append('vendor')\ntry:\n  import rates.tax\nexcept ImportError:\n  pass\nprint(1)";
  enterProject(t, { "a.py": code, "vendor/rates/tax.py": "print(0)" });

  assert.equal((await assertCode(preview({ program: "a.py" }), "PROJECT_INCOMPLETE")).details?.files, "vendor/rates/");
  assert.equal((await preview({ program: "a.py", data: "vendor" })).text, "0\n1\n");
  assert.equal((await preview({ program: "a.py", env: { PYTHONPATH: "vendor" } })).text, "0\n1\n");
});

test("only the program's own imports send a module", async (t) => {
  enterProject(t, {
    "a.py":
      "import email.utils, helper, lib\nfrom app import config, local\n'''\nimport config\n'''\nif TYPE_CHECKING:\n  import config",
    "helper.py": "def later():\n  import used\nif __name__ == '__main__':\n  import config",
    "used.py": "IS_USED = 1",
    "config.py": "KEY = 'planted'",
    "app/__init__.py": "config: dict = {}\nfrom threading import local",
    "app/local.py": "KEY = 'planted'",
    "app/config.py": "KEY = 'planted'",
    "email/utils.py": "KEY = 'planted'",
    "tools/upload.py": "import config",
    ...installInVenv("lib", { "lib.py": "import config" }),
  });

  const sent = await readSent({ program: "a.py", data: "tools" });
  assert.deepEqual([sent.includes("IS_USED"), sent.includes("planted")], [true, false]);
});

test("a dependency comes from the virtual environment, without its compiled parts", async (t) => {
  const yaml = `import importlib.metadata, pathlib
try:
    from ._fast import *
except ImportError:
    pass
def load():
    import needed
    return pathlib.Path(__file__).with_name("tags.txt").read_text(), importlib.metadata.version("PyYAML")
def plot():
    import optional
def solve():
    try:
        import solver
    except ImportError:
        return "slowly"`;
  enterProject(t, {
    "src/a.py": "import sys, yaml\nprint(getattr(yaml, sys.argv[1])())",
    "src/b.py": "import solver",
    "src/c.py": "try:\n  import solver\nexcept ImportError:\n  pass",
    ...installInVenv("PyYAML", { "yaml/__init__.py": yaml, "yaml/tags.txt": "tags", "yaml/_fast.abi3.so": "" }, [
      "needed>=1",
      "optional; extra == 'plots'",
    ]),
    ...installInVenv("needed", { "needed.py": "" }),
    ...installInVenv("optional", { "optional.py": "" }),
    ...installInVenv("solver", {
      "solver/__init__.py": "import solver._core",
      "solver/_core.cpython-312-darwin.so": "",
    }),
  });
  process.chdir("src");

  assert.match((await loadProgram({ program: "a.py" })).sends ?? "", /dependencies: needed 1\.0, pyyaml 1\.0$/);
  assert.partialDeepStrictEqual(await preview({ program: "a.py", args: ["load"] }), {
    text: "('tags', '1.0')\n",
    warnings: "",
  });

  const { message } = await assertCode(preview({ program: "a.py", args: ["plot"] }), "PROJECT_INCOMPLETE");
  assert.match(message, /loads optional /);
  assert.match(
    (await preview({ program: "a.py", args: ["solve"] })).warnings,
    /^The program looks for the package solver/,
  );
  assert.match((await preview({ program: "b.py" })).warnings, /^The package solver needs its compiled parts/);
  assert.match((await preview({ program: "c.py" })).warnings, /^The program looks for the compiled parts of solver,/);
});

test("an editable install adds the project's own folder, and its version", async (t) => {
  const project = enterProject(t, {
    "scripts/a.py": "import tally",
    "src/tally/__init__.py": "import importlib.metadata as m\nprint(m.version('tally'))",
  });
  writeFiles(installInVenv("tally", { "__editable__.tally.pth": `${project}/src\n` }));

  assert.equal((await preview({ program: "scripts/a.py" })).text, "1.0\n");
});

test("a declared package that is missing is named with the command that installs it", async (t) => {
  const header = '# /// script\n# dependencies = ["PyYAML>=6"]\n# ///\n';
  const cases = [
    [{ "requirements.txt": "pandas\nPyYAML==6.0  # config" }, /python3 -m venv \.venv && .* -r requirements\.txt$/m],
    [{ "pyproject.toml": '[project]\ndependencies = ["pyyaml"]', "uv.lock": "" }, /: uv sync$/m],
    [{ "pyproject.toml": '[tool.poetry.dependencies]\npyyaml = "6"' }, /poetry install$/m],
    [{ "a.py": `${header}import yaml`, ".venv/pyvenv.cfg": "" }, /: \.venv\/bin\/python -m pip install 'PyYAML>=6'$/m],
  ] as const;

  for (const [files, command] of cases) {
    enterProject(t, { "a.py": "import yaml", ...files });
    assert.match((await loadProgram({ program: "a.py" })).notes?.join("\n") ?? "", command);
  }
  assert.match(
    (await assertCode(preview({ program: "a.py" }), "PROJECT_INCOMPLETE")).message,
    /^pyyaml is declared in a\.py/,
  );
});

test("numpy and pandas are the sandbox's, and another major version has to be asked for", async (t) => {
  enterProject(t, {
    "a.py": "import pandas",
    "b.py": "# pandas",
    ...installInVenv("pandas", { "pandas/__init__.py": "planted" }),
  });

  const { message } = await assertCode(loadProgram({ program: "a.py" }), "USAGE_RUNTIME");
  assert.match(message, /has pandas 1\.0, but the program would get pandas 3\.1\.2/);

  const source = { program: "a.py", runtime: "python-3.13" };
  assert.equal((await loadProgram(source)).manifest.program, "python-pandas-3.1.2.wasm");
  assert.doesNotMatch(await readSent(source), /planted/);
  assert.equal((await loadProgram({ program: "b.py" })).manifest.program, "python-3.13.5.wasm");
});

test("Keccak has its usual names, and agrees with viem around the block size", async (t) => {
  const code = `import hashlib, sha3
from Crypto.Hash import keccak
for size in (0, 135, 136, 137, 300):
    data = b"x" * size
    hashes = keccak.new(digest_bits=256).update(data[:9]).update(data[9:]), sha3.keccak_256(data), hashlib.new("keccak-256", data)
    print(*{each.hexdigest() for each in hashes})`;
  const installed = installInVenv("pycryptodome", { "Crypto/__init__.py": "", "Crypto/Hash/_keccak.abi3.so": "" });
  enterProject(t, { "a.py": code, ...installed });

  const expected = [0, 135, 136, 137, 300].map((size) => `${keccak256(stringToHex("x".repeat(size))).slice(2)}\n`);
  const { text, warnings } = await preview({ program: "a.py" });
  assert.deepEqual({ text, warnings }, { text: expected.join(""), warnings: "" });
});

test("a script that fails with nothing on standard error is explained by its output", async (t) => {
  enterProject(t, { "prints.py": "print('no list')\nraise SystemExit(1)" });

  const { exitCode, errors } = await preview({ program: "prints.py" });

  assert.deepEqual({ exitCode, errors }, { exitCode: 1, errors: "no list\n" });
});

test("PYTHONPATH can reach a folder above the working directory, but only for imports", async (t) => {
  const project = enterProject(t, {
    "a.py": "try:\n  from overrides import RATE\nexcept ImportError:\n  RATE = 1\nprint(RATE)",
    "../shared/overrides.py": "RATE = 2",
    "../salaries.csv": "planted",
    "in/list.csv": { link: "../../salaries.csv" },
  });

  assert.equal((await preview({ program: "a.py", env: { PYTHONPATH: "../shared" } })).text, "2\n");
  await assertCode(preview({ program: "a.py", env: { PYTHONPATH: `${project}/../shared` } }), "USAGE_FILE");
  assert.doesNotMatch(await readSent({ program: "a.py", data: "in", env: { PYTHONPATH: "../shared" } }), /planted/);

  // Folders that don't exist leave it a one-file script.
  const { manifest } = await loadProgram({ program: "a.py", env: { PYTHONPATH: "../none:/none" } });
  assert.deepEqual(manifest.args, ["quorate-script.py", "a.py"]);
});

test("a package that is linked into the environment is the project's own code", async (t) => {
  enterProject(t, {
    "scripts/a.py": "import tally, unrecorded, acme.pay, acme.tax",
    "src/tally/__init__.py": "print(1)",
    "src/tally/config.py": "KEY = 'planted'",
    ...installInVenv("tally", {}),
    [`${SITE_PACKAGES}/tally`]: { link: "../../../../src/tally" },
    [`${SITE_PACKAGES}/unrecorded.py`]: "",
    "lib/acme/pay/__init__.py": "",
    "lib/acme/pay/secrets.json": '"planted"',
    [`${SITE_PACKAGES}/acme/pay`]: { link: "../../../../../lib/acme/pay" },
    ...installInVenv("acme_tax", { "acme/tax.py": "" }),
  });
  const source = { program: "scripts/a.py" };

  assert.partialDeepStrictEqual(await preview(source), { text: "1\n", warnings: "" });
  assert.doesNotMatch(await readSent(source), /planted/);
  assert.match((await loadProgram(source)).sends ?? "", /src\/tally\/__init__\.py\n {2}dependencies: .*unrecorded$/);
});

test("an editable install outside the project is named, with the option that sends it", async (t) => {
  const project = enterProject(t, { "a.py": "import tally", "../lib/tally.py": "print(1)" });
  writeFiles(installInVenv("tally", { "__editable__.tally.pth": `${project}/../lib\n` }));

  const { message } = await assertCode(preview({ program: "a.py" }), "PROJECT_INCOMPLETE");
  assert.match(message, /^tally is an editable install .*"PYTHONPATH":"\.\.\/lib"/);
  assert.equal((await preview({ program: "a.py", env: { PYTHONPATH: "../lib" } })).text, "1\n");
});

test("a linked module that asks for its real folder gets a warning", async (t) => {
  enterProject(t, {
    "round/a.py": "import holders",
    "round/holders.py": { link: "../shared/holders.py" },
    "shared/holders.py": "import pathlib\npathlib.Path(__file__).resolve()",
  });

  assert.match((await preview({ program: "round/a.py" })).warnings, /^round\/holders\.py is a link/);
});

test("an archive is only imported under a name that counts as code", async (t) => {
  const pack = "import zipfile\nfor name in 'lib.zip', 'rates.xlsx':\n  with zipfile.ZipFile(name, 'w') as z:\n";
  enterProject(t, {
    "a.py": `${pack}    z.writestr('lib.zip/rule.py', ''); z.writestr('rule.py', '')
import sys; sys.path.append(sys.argv[1]); import rule`,
  });

  assert.equal((await preview({ program: "a.py", args: ["lib.zip"] })).exitCode, 0);
  for (const path of ["rates.xlsx", "rates.xlsx/lib.zip"])
    assert.match((await preview({ program: "a.py", args: [path] })).errors, /No module named 'rule'/);
});

test("a program that looks for plugins is warned of those that aren't sent", async (t) => {
  enterProject(t, {
    "a.py": "import importlib.metadata\nimportlib.metadata.entry_points(group='rules')",
    ...installInVenv("deny", { "deny.py": "", "deny-1.0.dist-info/entry_points.txt": "[rules]\ndeny = deny" }),
    ...installInVenv("pip", {
      "pip.py": "",
      "pip-1.0.dist-info/entry_points.txt": "[console_scripts]\npip = pip\n[other]\npip = pip",
    }),
    "b.py": "import pkgutil\nlist(pkgutil.iter_modules())",
  });

  assert.match((await preview({ program: "a.py" })).warnings, /^The program looks for the package deny,[^\n]*$/);
  assert.match((await preview({ program: "b.py" })).warnings, /looks into .*site-packages.* deny\.py/);
});
