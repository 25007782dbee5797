import assert from "node:assert/strict";
import { test } from "node:test";
import { getNameKey, isDrawName, parseDrawName } from "./draw-name.ts";

const getKey = (typed: string): string => getNameKey({ name: parseDrawName(typed) });

test("names that look alike share one key", () => {
  const alike = [
    ["May raffle", "MAY RAFFLE", " may  raffle ", "Mayraffle", "May\u00a0raffle", "May\traffle", "May-raffle."],
    [
      "May raffle",
      "May\u200b raffle",
      "May raffle\u202e",
      "Ma\u00ady raffle\ufe0f",
      "May raffle\u3164",
      "May raffle\u2800",
    ],
    ["May raffle", "Ｍａｙ raffle", "May ra\ufb04e", "𝐌ay raffle", "M\u0430y raffle", "\u039cay raffle", "May raffIe"],
    ["Café 2010", "Cafe\u0301 2010", "CAFÉ 2O1O", "Café 20 10"],
    ["Straße", "STRASSE", "STRAẞE"],
    ["Κλήρωσης", "ΚΛΗΡΩΣΗΣ", "κληρωσησ"],
    ["Draw 1-2", "Draw 1 - 2", "Draw 1–2", "Draw 1\u2800-2"],
    ["Summer 1-0", "Surnmer l-O"],
    ["Draw 12", "Draw 1\u28002", "Draw 1\u200d2"],
    ["한글", "한글".normalize("NFD")],
  ];
  for (const [first = "", ...others] of alike)
    for (const other of others) assert.equal(getKey(other), getKey(first), other);
});

test("names that read differently have their own keys", () => {
  const names = ["May", "June", "May 2", "2027-01-11", "2027-11-01", "抽選", "抽奖", "कल", "काल", "Розыгрыш"];
  assert.equal(new Set(names.map(getKey)).size, names.length);
  assert.notEqual(getNameKey({ unnamed: "0".repeat(16) }), getKey("0".repeat(16)));
});

test("the key of a name never changes", () => {
  assert.equal(getKey("May raffle"), "0x2acf3c333aaab4c6ef63a151293d337da4204d78e6b5d61df0268025a57d38e3");
});

test("a name is shown on one line, without hidden characters or a quotation mark that could end it", () => {
  assert.equal(parseDrawName(' May\n"raffle”\u202e\u001b '), "May 'raffle'");
  for (const name of ["May\u200b", "May  raffle", 'May" and', "Cafe\u0301"])
    assert.equal(isDrawName(name), false, name);
});

test("rejects a name without a letter or digit, a long one, and unassigned characters", () => {
  for (const name of ["", " \u200b", "🎉!", "a".repeat(81), "May\ue000", "May\ud800"])
    assert.throws(() => parseDrawName(name), { code: "DRAW_NAME_INVALID" });
});
