import assert from "node:assert/strict";
import { test } from "node:test";
import { compareIdentities } from "@quorate/receipt-check/internal/questions";
import { romanizeChinese } from "./chinese.ts";

test("romanizes a Chinese name as passports do", () => {
  const papers = { birthDate: "1990-05-17", documentNumber: "E12345678" };
  const isSame = (one: string, other: string): boolean =>
    compareIdentities({ ...papers, name: one }, { ...papers, name: other }, { romanize: romanizeChinese }).length === 0;
  for (const [characters, passport] of [
    ["王小明", "WANG XIAOMING"],
    ["曾丽娜", "Zeng, Li-Na"],
    ["单雄信", "SHAN XIONGXIN"],
    ["吕布", "LYU BU"],
    ["欧阳娜娜", "OUYANG NANA"],
  ] as const)
    assert.ok(isSame(characters, passport), passport);
  assert.ok(!isSame("王小明", "LI XIAOMING") && !isSame("王小明", "WANG DAMING"));
  assert.equal(romanizeChinese("李𠮷"), "li 𠮷");
});
