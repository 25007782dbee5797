import { execFile } from "node:child_process";
import { promisify } from "node:util";

/** A process's resident memory with that of its descendants. The kernel's own peak leaves them out, and starts at the parent's. */
export async function readResidentKb(root: number | undefined): Promise<number> {
  const { stdout } = await promisify(execFile)("ps", ["-A", "-o", "pid=,ppid=,rss="]);
  const rows = stdout
    .trim()
    .split("\n")
    .map((line) => line.trim().split(/\s+/).map(Number));

  const family = new Set([root]);
  for (const member of family) for (const [pid, parent] of rows) if (parent === member) family.add(pid);
  return rows.reduce((sum, [pid, , rss = 0]) => (family.has(pid) ? sum + rss : sum), 0);
}
