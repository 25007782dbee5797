import { createScriptRunner } from "./script-runner.ts";

/**
 * Packs files as a wheel, with the sandbox's own Python.
 *
 * @param files - Python source of a dict from file name to content. `zones` has the built-in time zone files.
 */
export async function makeWheel(files: string): Promise<Uint8Array> {
  const script = `
import io, zipfile
from _zone_files import FILES as zones
with zipfile.ZipFile(wheel := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
    for name, content in (${files}).items():
        archive.writestr(name, content)
print(wheel.getvalue().hex())
`;
  return Buffer.from((await createScriptRunner("pack.py", "python-3.11").output(script)).trim(), "hex");
}
