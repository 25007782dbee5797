import { spawn } from "node:child_process";
import { join } from "node:path";

export type GuideSite = { readonly url: string; stop(): Promise<void> };

/**
 * Runs the site that docs/integrate/receipts.md links to.
 *
 * @param settings - The `site.json` that the local market writes.
 * @throws Error with its output if it exits.
 */
export async function startGuideSite(settings: string, port: number): Promise<GuideSite> {
  const child = spawn(process.execPath, [join(import.meta.dirname, "receipt-site.mjs"), settings, String(port)]);
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  const stop = async (): Promise<void> => {
    child.kill();
    await ended;
  };
  let printed = "";
  const url = await new Promise<string | undefined>((resolve) => {
    const hear = (chunk: Buffer): void => {
      printed += chunk.toString();
      const [address] = /^http:\/\/\S+$/m.exec(printed) ?? [];
      if (address !== undefined) resolve(address);
    };
    child.stdout.on("data", hear);
    child.stderr.on("data", hear);
    void ended.then(() => resolve(undefined));
  });
  if (url !== undefined) return { url, stop };
  await stop();
  throw new Error(`The site of the guide ended: ${printed}`);
}
