import assert from "node:assert/strict";
import { test } from "node:test";
import { createScriptRunner } from "./testing/script-runner.ts";

const { output, failure } = createScriptRunner("analysis.lua");

test("a Lua script finds its data and modules, and continues after caught errors", async () => {
  const script = `
local double = require "helper"
local total = 0
for line in io.lines("readings.csv") do total = total + (tonumber(line:match(",(.*)")) or 0) end
print(double(total), arg[1], os.getenv("PLACE"))
print(pcall(string.gsub, "abc", "b", function(letter) error({ letter }) end))
print(pcall(function() return nil + 1 end))
local steps = coroutine.wrap(function(value) error("after " .. coroutine.yield(value + 1)) end)
print(steps(1), pcall(steps, "a yield"))
`;
  const files = {
    "readings.csv": "day,value\n1,1.5\n2,2.75\n",
    "helper.lua": "return function(x) return 2 * x end\n",
  };
  assert.equal(
    (await output(script, { args: ["--level"], files })).replace(/0x\w+/, "0x…"),
    `8.5	--level	Łódź
false	table: 0x…
false	analysis.lua:7: attempt to perform arithmetic on a nil value
2	false	analysis.lua:8: after a yield
`,
  );
});

test("a Lua error points to the script's lines", async () => {
  assert.equal(
    await failure("local function read(t)\n  return t.x.y\nend\n\nprint(read({}))\n"),
    `lua: analysis.lua:2: attempt to index a nil value (field 'x')
stack traceback:
	analysis.lua:2: in local 'read'
	analysis.lua:5: in main chunk
	[C]: in ?
`,
  );
});
