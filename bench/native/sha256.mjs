import { createHash } from "node:crypto";

const mebibytes = Number(process.argv[2]);
const chunk = new Uint8Array(2 ** 20).fill(7);
const hash = createHash("sha256");
for (let done = 0; done < mebibytes; done += 1) hash.update(chunk);
process.stdout.write(`${hash.digest("hex")}\n`);
