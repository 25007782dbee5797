// A table that is too large for a ready program is refused before it's prepared.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { findProgram, newestPrograms, type Program } from "@quorate/programs";
import { loadProgram } from "@quorate/sdk/node";

const totals = findProgram("totals") as Program;
const loadSmall = (table: string | Uint8Array) =>
  loadProgram(
    { program: "totals", files: { "hours.csv": table } },
    { findProgram: async () => ({ ...totals, maxLines: 3 }) },
  );

test("every ready program refuses a larger table than it states, without parsing it", async () => {
  for (const { name, maxLines = assert.fail(name), example } of newestPrograms) {
    // Parsing would end at the quote.
    const table = `${"a\n".repeat(maxLines + 2_000)}"`;
    await assert.rejects(loadProgram({ program: name, settings: example.options, files: { "big.csv": table } }), {
      code: "USAGE_FILE",
      message: new RegExp(`more than the ${maxLines.toLocaleString("en-US")} lines that ${name} takes.*SQL.*pandas`),
    });
  }
});

test("only lines of data count toward the size, in any encoding", async () => {
  const table = `group,amount,note\nAda,1,"${"x\n".repeat(2_000)}"\nBela,2,\nAda,4,\n${",,\r\n".repeat(2_000)}`;
  assert.equal((await loadSmall(table)).tables?.[0]?.rows, 3);

  const larger = "\ufeffgroup,amount\nAda,1\nBela,5\nAda,2\nBela,4\n";
  for (const bytes of [utf8(larger), Buffer.from(larger, "utf16le")])
    await assert.rejects(loadSmall(bytes), { code: "USAGE_FILE", message: /more than the 3 lines/ });
});

test("an oversized UTF-16 file is refused without parsing it, in either byte order, with or without its mark", async () => {
  for (const mark of ["\ufeff", ""]) {
    // Parsing would end at the quote.
    const bytes = Buffer.from(`${mark}${"Ada\n".repeat(2_000)}"`, "utf16le");
    for (const table of [bytes, Buffer.from(bytes).swap16()])
      await assert.rejects(loadSmall(table), { code: "USAGE_FILE", message: /more than the 3 lines/ });
  }
});
