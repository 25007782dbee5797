import assert from "node:assert/strict";
import { test } from "node:test";
import { createScriptRunner } from "./testing/script-runner.ts";

const { output } = createScriptRunner("analysis.py", "python-3.11");

const TABLE = 'table = "".join(f"{i % 7},{i * i % 13}\\n" for i in range(1000)).encode()';
/** That table, as liblzma compressed it. */
const samples = {
  "crc64.xz":
    "/Td6WFoAAATm1rRGAgAhARYAAAB0L+Wj4BDTAL1dABgLAmK9uxa3pRexIAb6YoJY4x7BGLQjl3b119wEKU8WAZd0YeMwewLx3cLekeKqBvqu0S4CTDkhl+azR0sT8nPkmzACnuUige3woRHzzIPOrGynFyS+hi+RmiMszpasTWls1M5ClQ3/hyKPon/CIzbIg7Nb4HEtyJz1ANomXwRZzEg4lTuBh4ALY+ySBztUqFssU0nt3KjgxguWywF7nRw3Y86z4Y3eShLpLmD5pVjwFEEnbrGwlrwytX8AAAAAAAD1zO9eoEWwcgAB2QHUIQAAk7K9W7HEZ/sCAAAAAARZWg==",
  "sha256-delta.xz":
    "/Td6WFoAAArh+wyhAgEDAQMhARaXj3H84BDTAJYTABgLWpIzFAc7trRVqeMhNEnrXA1cp1hEEpxJ54kTgRtB/VVTw+c/xN9GRTUX/hBMnzqWddlvZbEW0SNX572pw4NkVtXJwImXX0Z3wSJHhwWUtNAYmWiXj1DsCqrJrrJ5hYp79rE9nDz8SogPugQ+U94oqMrJQFVqozS10lCrJuRVFKecA2DJJ1odXezNVMaCUZkTrs3yAAAAAPTzm2RLISI6VXc+/59Av7VoeEJoCv+TCw4kdVR23+E2AAHKAdQhAACmwv/etunfHAIAAAAAClla",
  "alone.lzma":
    "XQAAgAD//////////wAYCwJivbsWt6UXsSAG+mKCWOMewRi0I5d29dfcBClPFgGXdGHjMHsC8d3C3pHiqgb6rtEuAkw5IZfms0dLE/Jz5JswAp7lIoHt8KER88yDzqxspxckvoYvkZojLM6WrE1pbNTOQpUN/4cij6J/wiM2yIOzW+BxLcic9QDaJl8EWcxIOJU7gYeAC2Pskgc7VKhbLFNJ7dyo4MYLlssBe50cN2POs+GN3koS6S5g+aVY8BRBJ26xsJa8MvqCiv//yQqQRg==",
};
const files = Object.fromEntries(Object.entries(samples).map(([name, text]) => [name, Buffer.from(text, "base64")]));

test("reads what liblzma wrote, whole, in single bytes, and as several streams", async () => {
  const script = `
import lzma, sys
${TABLE}
for name in sys.argv[1:]:
    data, reader = open(name, "rb").read(), lzma.LZMADecompressor()
    in_bytes = b"".join(reader.decompress(bytes([byte])) for byte in data)
    print(lzma.open(name).read() == table, in_bytes == table, reader.eof, lzma.decompress(data * 2) == table * 2)
`;
  assert.equal(await output(script, { files, args: Object.keys(files) }), "True True True True\n".repeat(3));
});

test("a damaged or truncated .xz file raises, wherever the damage is", async () => {
  const script = `
import lzma
data = open("crc64.xz", "rb").read()
accepted = []
for at in range(0, len(data), 3):
    for bad in data[:at] + bytes([data[at] ^ 4]) + data[at + 1:], data[:at + 1][:len(data) - 1]:
        try:
            lzma.decompress(bad)
            accepted.append(at)
        except lzma.LZMAError:
            pass
print(accepted)
`;
  assert.equal(await output(script, { files }), "[]\n");
});

test("compresses in every format, also for zipfile, tarfile and shutil", async () => {
  const script = `
import lzma, os, random, shutil, zipfile
${TABLE}
os.chdir("/tmp")
for data in b"", b"a", table, random.Random(1).randbytes(2000), bytes(2**21 + 5):
    assert lzma.decompress(lzma.compress(data, check=lzma.CHECK_CRC32)) == data
print(len(lzma.compress(table)) < len(table) / 10, lzma.decompress(lzma.compress(table, lzma.FORMAT_ALONE)) == table)
with zipfile.ZipFile("a.zip", "w", zipfile.ZIP_LZMA) as archive:
    archive.writestr("in/table.csv", table)
zipfile.ZipFile("a.zip").extractall()
shutil.unpack_archive(shutil.make_archive("b", "xztar", "in"), "again")
print(open("again/table.csv", "rb").read() == table)
`;
  assert.equal(await output(script), "True True\nTrue\n");
});

test("pandas reads and writes .csv.xz", async () => {
  const script = `
import pandas as pd
table = pd.read_csv("crc64.xz", names=["a", "b"])
table.to_csv("/tmp/table.csv.xz")
print(table.a.sum(), pd.read_csv("/tmp/table.csv.xz").a.sum())
`;
  assert.equal(await output(script, { files }), "2997 2997\n");
});
