// Random projects, beside the Node that runs the tests.
import assert from "node:assert/strict";
import { posix } from "node:path";
import { test } from "node:test";
import { isQuorateError } from "@quorate/core";
import { type Random, seededRandom } from "@quorate/testkit";
import { enterProject, type Files, preview, readSent, runNode } from "./project-folder.ts";

const SEED = Number(process.env.QUORATE_TEST_SEED ?? 99);
const LAYOUTS = Number(process.env.QUORATE_TEST_LAYOUTS ?? 40);

const FOLDERS = [".", "scripts", "src/lib", "data", "tmp", "out", "project", "Zählung (neu)", "@team"];
const SECRET = "planted-secret";

type Module = { readonly path: string; readonly isEsModule: boolean; readonly lines: string[] };

function buildLayout({ pick, next, integer }: Random): { files: Files; program: string; data: string[] } {
  const files: Record<string, string> = {};
  const data = new Set<string>();
  const place = (name: string): string => posix.join(pick(FOLDERS), name);
  const reach = (from: Module, to: string): string => `./${posix.relative(posix.dirname(from.path), to)}`;

  const type = pick(["module", "commonjs", undefined]);
  const modules = Array.from({ length: integer(1, 5) }, (_, index): Module => {
    const ending = pick([".js", ".mjs", ".cjs"]);
    const isEsModule = ending === ".mjs" || (ending === ".js" && (type === "module" || (!type && next() < 0.5)));
    const path = place(index > 0 && next() < 0.3 ? `m${index}/index${ending}` : `m${index}${ending}`);
    return { path, isEsModule, lines: [] };
  });
  files["package.json"] = JSON.stringify({
    type,
    imports: { "#last": `./${modules.at(-1)?.path}` },
    scripts: { deploy: `KEY=${SECRET} deploy` },
  });

  function addImport(from: Module, specifier: string): void {
    const [name, text] = [`i${from.lines.length}`, JSON.stringify(specifier)];
    const computed = `[${text}][0]`;
    const ways = from.isEsModule
      ? [`import { value as ${name} } from ${text};`, `const ${name} = require(${text}).value;`]
      : [`const ${name} = require(${text}).value;`];
    const optional = `let ${name}; try { ${name} = require(${computed}).value; } catch {}`;
    from.lines.push(`${next() < 0.05 ? optional : pick(ways)} seen.push(${name});`);
  }

  for (const [index, module] of modules.entries()) {
    const target = modules[index + 1]?.path;
    const shortened = module.isEsModule ? undefined : target?.replace(/(\/index)?\.js$/, "");
    if (target !== undefined) addImport(module, reach(module, (next() < 0.5 && shortened) || target));
    if (index < modules.length - 2 && next() < 0.5) addImport(module, "#last");

    if (next() < 0.5) {
      // The nearest copy wins, and a condition chooses its file.
      for (const folder of [".", posix.dirname(module.path)].filter((each) => each === "." || next() < 0.4)) {
        const exports = { import: "./import.mjs", require: "./require.js" };
        files[`${folder}/node_modules/dep/package.json`] = JSON.stringify({ name: "dep", exports });
        files[`${folder}/node_modules/dep/import.mjs`] = `export const value = "import ${folder}";`;
        files[`${folder}/node_modules/dep/require.js`] = `sloppy = 1; exports.value = "require ${folder}";`;
      }
      addImport(module, "dep");
    }

    for (let count = integer(0, 2); count > 0; count--) {
      const file = place(`list ${index}${count}${pick([".txt", ".yaml", ""])}`);
      if (next() < 0.8) files[file] = `content of ${file}`;
      if (file in files && next() < 0.93) data.add(next() < 0.3 && file.includes("/") ? posix.dirname(file) : file);

      const path = pick([JSON.stringify(file), `path.join(here, ${JSON.stringify(reach(module, file))})`]);
      const ways = [
        `seen.push(fs.existsSync(${path}) && fs.readFileSync(${path}, "utf8"));`,
        `try { seen.push(fs.readFileSync(${path}).length); } catch (error) { seen.push(error.code); }`,
        `seen.push(fs.statSync(${path}, { throwIfNoEntry: false })?.size);`,
      ];
      module.lines.push(pick(ways));
    }
  }

  for (const { path, isEsModule, lines } of modules) {
    const head = isEsModule
      ? `import fs from "fs"; import path from "node:path"; import { createRequire } from "module";
         const require = createRequire(import.meta.url), here = import.meta.dirname;`
      : 'const fs = require("fs"), path = require("path"), here = __dirname;';
    const value = `${isEsModule ? "export const value" : "exports.value"} = seen;`;
    const print = "console.log(path.relative(process.cwd(), here), JSON.stringify(seen));";
    files[path] = [head, "const seen = [];", ...lines, value, print].join("\n");
  }

  // A script among the data imports a secret, and the program doesn't.
  for (const folder of FOLDERS) {
    files[`${folder}/.env`] = `KEY=${SECRET}`;
    files[`${folder}/upload.cjs`] = `require(${JSON.stringify(`./${posix.relative(folder, "config.js")}`)});`;
  }
  const secrets = { "config.js": `exports.key = "${SECRET}";`, "config.py": SECRET, "../notes.txt": SECRET };
  const link = { "data/link.txt": { link: "../../notes.txt" } };
  return { files: { ...files, ...secrets, ...link }, program: (modules[0] as Module).path, data: [...data] };
}

test("each layout gives Node's own result or stops, and sends no secret", async (t) => {
  t.diagnostic(`QUORATE_TEST_SEED=${SEED}`);
  const random = seededRandom(SEED);
  const counts = { same: 0, stopped: 0 };

  for (let index = 0; index < LAYOUTS; index++) {
    const { files, ...source } = buildLayout(random);
    enterProject(t, files);
    const layout = `layout ${index}: ${JSON.stringify({ ...source, files }, undefined, 1)}`;
    assert.ok(!(await readSent(source)).includes(SECRET), layout);

    const outcome = await preview(source).catch((error: unknown) => {
      if (!isQuorateError(error, "PROJECT_INCOMPLETE")) throw error;
    });
    counts[outcome === undefined ? "stopped" : "same"] += 1;
    if (outcome === undefined) continue;

    const native = runNode(source.program);
    assert.equal(native.exitCode, 0, layout);
    assert.deepEqual({ exitCode: outcome.exitCode, text: outcome.text }, native, `${outcome.errors}\n${layout}`);
  }

  t.diagnostic(JSON.stringify(counts));
  assert.ok(counts.same > LAYOUTS / 3 && counts.stopped > 0, "the layouts show both outcomes");
});
