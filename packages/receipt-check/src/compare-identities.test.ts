import assert from "node:assert/strict";
import { test } from "node:test";
import { compareIdentities } from "./compare-identities.ts";
import { sealSpelling } from "./internal/spelling.ts";
import { personOf } from "./person.ts";
import { personLike } from "./person-like.ts";

const NUMBER = { birthDate: "1990-05-17", documentNumber: "X-123 456" };
const differences = (one: string, other: string, romanize?: (text: string) => string): string => {
  const parts = compareIdentities({ ...NUMBER, name: one }, { ...NUMBER, name: other }, { romanize });
  assert.deepEqual(compareIdentities({ ...NUMBER, name: other }, { ...NUMBER, name: one }, { romanize }), parts);
  return parts.join();
};

test("matches a name in any order, script and official spelling", () => {
  for (const [one, ...others] of [
    ["Jürgen Müller", "Müller, Jürgen", "JUERGEN MUELLER", "Jurgen Muller", "Dr. Jürgen Müller", "Mu\u0308ller Jürgen"],
    ["Ada Sample", "Ada Maria Sample", "SAMPLE ADA MARIA", "Mrs Ada Sample"],
    ["Ada Maria Sample", "Mrs. Ada M. Sample"],
    ["John Quincy Sample", "John Q. Sample", "SAMPLE, JOHN Q", "John Sample", "John Quincy Sample Jr."],
    ["Sinéad O'Brien", "SINEAD OBRIEN", "Sinéad O’Brien", "O`Brien Sinead"],
    ["Jean-Luc Saint-Exupéry", "JEAN LUC SAINT EXUPERY", "Jeanluc Saint Exupery"],
    ["İbrahim Yıldız", "IBRAHIM YILDIZ", "ibrahim yildiz", "İBRAHİM YILDIZ"],
    ["Søren Ærø-Åberg", "SOEREN AEROE AABERG", "Soren Aero Aberg"],
    ["Юлия Щербакова", "IULIIA SHCHERBAKOVA", "Yuliya Shcherbakova"],
    ["Михаил Хрущёв", "MIKHAIL KHRUSHCHEV"],
    ["Григорій Зайченко", "HRYHORII ZAICHENKO"],
    ["Γιώργος Παππάς", "GIORGOS PAPPAS"],
    ["محمد رضایی", "MOHAMMAD REZAEI", "Mohammed Rezaee", "Muhammad Rezaei"],
    ["حسین موسوی", "HOSSEIN MOUSAVI"],
    ["Suharto", "SUHARTO"],
    ["Nguyễn Thị Hồng", "NGUYEN THI HONG", "Hong Nguyen Thi"],
  ] as const)
    for (const other of others) assert.equal(differences(one, other), "", `${one} / ${other}`);
  const romanize = (text: string): string =>
    ({ 王小明: "wang xiao ming", 王: "wang", 小明: "xiao ming" })[text] ?? text;
  for (const other of ["WANG XIAOMING", "Xiao-Ming Wang", "王 小明"])
    assert.equal(differences("王小明", other, romanize), "");
});

test("reports the fields in which different people differ", () => {
  for (const [one, other] of [
    ["Anna Schmidt", "Maria Schmidt"],
    ["Ada Sample", "Ada"],
    ["John Quincy Sample", "John R. Sample"],
    ["John Quincy Sample", "J. Q. S."],
    ["Ada Maria Sample", "Ada Luise Sample"],
    ["Jürgen Müller", "Jürgen Möller"],
    ["محمد رضایی", "ALI REZAEI"],
    ["Иван Петров", "IVAN SIDOROV"],
    ["王小明", "李小明"],
    ["Dr.", "Prof."],
  ] as const)
    assert.equal(differences(one, other), "name", `${one} / ${other}`);
  const document = { ...NUMBER, name: "Ada Sample" };
  assert.deepEqual(compareIdentities(document, { ...document, documentNumber: "x.123.456" }), []);
  assert.deepEqual(compareIdentities(document, { ...document, documentNumber: "X123457" }), ["documentNumber"]);
  assert.deepEqual(compareIdentities(document, { name: "Bo", birthDate: "1990-05-18", documentNumber: "1" }), [
    "name",
    "birthDate",
    "documentNumber",
  ]);
});

test("matches an identity hash from alternative spellings, but not from another person's document", () => {
  const written = { ...NUMBER, name: "Müller, Jürgen", documentNumber: "12.345.678" };
  for (const [name, documentNumber] of [
    ["Jürgen Müller", "12.345.678"],
    ["Juergen Mueller", "12.345.678"],
    ["Dr. Jürgen Müller", "12.345.678"],
  ] as const)
    assert.equal(personLike({ ...written, name, documentNumber }, personOf(written)), personOf(written), name);
  const bare = personOf({ ...written, documentNumber: "12345678" });
  assert.equal(personLike({ ...written, documentNumber: "12-345.678" }, bare), bare);
  for (const changes of [{ name: "Jörg Müller" }, { documentNumber: "12.345.679" }, { birthDate: "1990-05-18" }]) {
    const other = { ...written, ...changes };
    assert.equal(personLike(other, personOf(written)), personOf(other));
  }
});

test("titles and suffixes neither prevent a match nor make one", () => {
  const forms = [
    "%",
    "Ms %",
    "Herr %",
    "Rt. Hon. %",
    "Dipl.-Ing. %",
    "% Jr.",
    "% III",
    "%, M.D.",
    "%, M.D., Ph.D.",
    "%, B.A.",
    "Dr. med. %, LL.M.",
  ];
  for (const one of forms) {
    for (const other of forms) {
      const compare = (name: string): string => differences(one.replace("%", "John Sample"), other.replace("%", name));
      assert.equal(compare("John Quincy Sample"), "", `${one} / ${other}`);
      assert.equal(compare("Mark Sample"), "name", `${one} / ${other}`);
    }
  }

  assert.equal(differences("Sample Jr., John", "John Q. Sample"), "");
  assert.equal(differences("Wm. Sample", "Chas. Sample"), "name");
  assert.equal(differences("Dr. Sample, J.R.", "Sample, M.D."), "name");
  assert.equal(differences("J.R. Sample", "M.D. Sample"), "name");
});

test("a receipt's spelling matches the details that were asked about, and can't be made to match others", () => {
  const written = { ...NUMBER, name: "Robin Quincy Example Jr." };
  const asked = { ...NUMBER, name: "Robin Example" };
  const person = personOf(written);
  const spelling = sealSpelling(written, asked);
  assert.notEqual(personLike(asked, { person }), person);
  for (const name of [asked.name, "EXAMPLE, Robin", "Mx Robin Example", written.name])
    assert.equal(personLike({ ...asked, name }, { person, spelling }), person, name);

  for (const change of [{ name: "Alex Example" }, { birthDate: "1990-05-18" }, { documentNumber: "X1" }]) {
    const other = { ...asked, ...change };
    for (const forged of [spelling, sealSpelling(written, other), sealSpelling(other, other), "0x1" as const])
      assert.equal(personLike(other, { person, spelling: forged }), personOf(other));
  }
});
