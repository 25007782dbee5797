import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { enterProject, PRIVATE_KEY } from "../testing/project-folder.ts";
import { isSecretFile, mayBeSecret, needsSecretWarning } from "./secrets.ts";

const MAX_SEARCHED_BYTES = 65_536;

test("a file may be a secret by any part of its path", () => {
  const secret = `.env a/.git/config a\\.npmrc secrets/a.csv credentials.json mnemonic.txt keystore/a passwords.csv
    privateKey.js api_keys.py service-account.json prod.env a.jks a.key a.pem a.p12 a.pfx local.env.json id_ed25519
    wallet.json my-keypair.json deployerKey.json`.split(/\s+/);
  const ordinary = "./a.js ../a.csv secretary.csv keyboard.json monkey.txt wallets.csv environment.py".split(" ");

  assert.deepEqual([...secret, ...ordinary].filter(mayBeSecret), secret);
});

test("a small file with a private key is a secret under any name", (t) => {
  const pad = (length: number): string => PRIVATE_KEY.padEnd(length);
  enterProject(t, { small: pad(MAX_SEARCHED_BYTES), large: pad(MAX_SEARCHED_BYTES + 1), plain: "", "folder/": "" });

  const names = ["small", "large", "plain", "folder", "missing", "missing.pem"];
  assert.deepEqual(
    names.filter((name) => isSecretFile(name)),
    ["small", "missing.pem"],
  );
  assert.equal(isSecretFile("plain", "small"), true);
});

for (const [what, name, content, expected] of [
  ["an ordinary file", "a.csv", "password,amount", false],
  ["a secret's name", "wallet.json", "", true],
  ["a hidden file", ".npmrc", "A=1", true],
  ["an empty hidden file", ".gitkeep", "", false],
  ["a package in pnpm's folder", "node_modules/.pnpm/a/a.js", "1", false],
  ["a private key", "a.txt", PRIVATE_KEY.padEnd(MAX_SEARCHED_BYTES), true],
  ["a file that is too large for a key", "a.txt", PRIVATE_KEY.padEnd(MAX_SEARCHED_BYTES + 1), false],
  ["a password", "a.js", "const DB_PASSWORD = 'hunter22';", true],
  ["a token", "a.json", '{"access_token":"hunter22"}', true],
] as const) {
  test(`sending ${what} gives ${expected ? "a" : "no"} warning`, () => {
    assert.equal(needsSecretWarning(name, utf8(content)), expected);
  });
}
