import assert from "node:assert/strict";
import { symlinkSync } from "node:fs";
import { test } from "node:test";
import { utf8 } from "@quorate/core/internal";
import { enterProject, PRIVATE_KEY } from "../testing/project-folder.ts";
import { expandSentData } from "./read-files.ts";
import { addSecretFile, isSecretFile, mayBeSecret, needsSecretWarning } from "./secrets.ts";

const MAX_SEARCHED_BYTES = 65_536;

test("a file may be a secret by any part of its path", () => {
  const secret = `.env a/.git/config a\\.npmrc secrets/a.csv credentials.json mnemonic.txt keystore/a passwords.csv
    privateKey.js api_keys.py service-account.json prod.env a.jks a.key a.pem a.p12 a.pfx local.env.json id_ed25519
    wallet.json my-keypair.json deployerKey.json passphrase agent.passphrase seed-phrase.txt a.ppk id_ed25519_sk
    UTC--2026-01-01T00-00-00.0Z--${"ab".repeat(20)} password-policy-survey.csv`.split(/\s+/);
  const ordinary = `./a.js ../a.csv secretary.csv keyboard.json monkey.txt wallets.csv environment.py keywords.csv
    tokens.csv passphrase.py seed.txt`.split(/\s+/);

  assert.deepEqual([...secret, ...ordinary].filter(mayBeSecret), secret);
});

test("a small file with a private key is a secret under any name", (t) => {
  const pad = (length: number): string => `# A note\n${PRIVATE_KEY}`.padEnd(length);
  enterProject(t, { small: pad(MAX_SEARCHED_BYTES), large: pad(MAX_SEARCHED_BYTES + 1), plain: "", "folder/": "" });

  const names = ["small", "large", "plain", "folder", "missing", "missing.pem"];
  assert.deepEqual(
    names.filter((name) => isSecretFile(name)),
    ["small", "missing.pem"],
  );
  assert.equal(isSecretFile("plain", "small"), true);
});

test("keys and keystores are secrets by their content, and hashes and code aren't", (t) => {
  const hash = `0x${"ab".repeat(32)}`;
  const secret = {
    geth: '{"version":3,"crypto":{"cipher":"aes-128-ctr","ciphertext":"00","kdf":"scrypt"}}',
    sealed: `{"version":2,"kdf":"key","cipher":"aes-256-gcm","ciphertext":"${"A".repeat(MAX_SEARCHED_BYTES)}"}`,
    job: JSON.stringify({ jobId: hash, encryptionPrivateKey: hash }),
    putty: "PuTTY-User-Key-File-3: ssh-ed25519\n",
    ssh2: "---- BEGIN SSH2 ENCRYPTED PRIVATE KEY ----\n",
    age: "# created: today\nAGE-SECRET-KEY-1AAAA\n",
    jwk: JSON.stringify({ kty: "EC", d: "A".repeat(43) }),
    settings: `RPC=a\nDEPLOYER_PRIVATE_KEY=${hash}\n`,
  };
  const ordinary = {
    root: hash,
    hashes: `hash,key\n${hash},${hash}\n`,
    proof: JSON.stringify({ root: hash, publicKey: hash, cipher: "none" }),
    code: 'const keystore = { "kdf": kdf, "cipher": cipher };',
    public: JSON.stringify({ kty: "EC", x: "A".repeat(43) }),
  };
  enterProject(t, { ...secret, ...ordinary });

  const found = Object.keys({ ...secret, ...ordinary }).filter((name) => isSecretFile(name));
  assert.deepEqual(found, Object.keys(secret));
});

test("a folder or a pattern sends a secret only if it's also named itself", (t) => {
  enterProject(t, {
    ".netrc": "",
    "in/list.csv": "",
    "in/config.json": '{"version": 1}',
    "in/jobs/a.csv": "",
    "in/mine": "",
    "in/passphrase": "",
    "in/secrets/a.csv": "",
    "in/state/config.json": '{ "version": 1, "network": "a", "networks": {} }',
    "in/state/jobs/a": "",
    "in/state/note": "",
  });
  symlinkSync("../.netrc", "in/link");
  addSecretFile("in/mine");
  const send = (...entries: string[]) => expandSentData(entries).data.map((text) => text.replace(/.*=/, ""));

  const ordinary = ["in/config.json", "in/jobs/a.csv", "in/list.csv"];
  for (const entry of ["in", "./in/", "other=in", "in/*", "i?"]) assert.deepEqual(send(entry), ordinary, entry);
  assert.deepEqual(
    expandSentData(["in", "in/mine"]).notes.map((note) => note.split(" ")[0]),
    ["in/link", "in/passphrase", "in/secrets/a.csv", "in/state/config.json", "in/state/jobs/a", "in/state/note"],
  );
  assert.deepEqual(send("in", "in/passphrase"), [...ordinary, "in/passphrase"]);
  assert.deepEqual(send("in/secrets"), ["in/secrets/a.csv"]);
  for (const entry of ["in/state", "in/state/jobs", "in/pass*"])
    assert.throws(() => send(entry), { code: "USAGE_FILE", message: /name the file itself/ }, entry);
});

for (const [what, name, content, expected] of [
  ["an ordinary file", "a.csv", "password,amount", false],
  ["a secret's name", "wallet.json", "", true],
  ["a hidden file", ".npmrc", "A=1", true],
  ["an empty hidden file", ".gitkeep", "", false],
  ["a package in pnpm's folder", "node_modules/.pnpm/a/a.js", "1", false],
  ["a private key", "a.txt", PRIVATE_KEY.padEnd(MAX_SEARCHED_BYTES), true],
  ["a file that is too large for a key", "a.txt", `a\n${PRIVATE_KEY}`.padEnd(MAX_SEARCHED_BYTES + 1), false],
  ["a password", "a.js", "const DB_PASSWORD = 'hunter22';", true],
  ["a token", "a.json", '{"access_token":"hunter22"}', true],
] as const) {
  test(`sending ${what} gives ${expected ? "a" : "no"} warning`, () => {
    assert.equal(needsSecretWarning(name, utf8(content)), expected);
  });
}

test("code holds a secret if it sets a key, a token or a URL's password, and not for a label or an address", () => {
  const holds = (text: string): boolean => needsSecretWarning("a.py", new TextEncoder().encode(text));
  const secret = [
    `DEPLOYER_KEY = "0x${"1".repeat(64)}"`,
    `GH_TOKEN = "${"a".repeat(36)}"`,
    '"postgres://app:made-up@db"',
  ];
  const ordinary = ['{"password": "Password"}', `PAY_TOKEN = "0x${"1".repeat(40)}"`, 'f"postgres://app:{word}@db"'];
  assert.deepEqual([...secret, ...ordinary].filter(holds), secret);
});
