// Recognizes an announcement's link among a command's arguments.
import { existsSync, statSync } from "node:fs";
import { open } from "node:fs/promises";
import type { LinkSource } from "@quorate/sdk/internal/links";

/** Enough for an announcement and ten results. */
const MAX_FILE_BYTES = 32 * 1_048_576;
/** A link's file names its type first. */
const HEAD_BYTES = 256;

/**
 * Reads a link or a link's file. Undefined for any other argument.
 *
 * @throws FatalError `LINK_INVALID`
 */
export async function findLinkSource(argument: string): Promise<LinkSource | undefined> {
  const isPath = existsSync(argument);
  const head = isPath ? await readHead(argument).catch(() => "") : argument;
  // Most commands have no link, and start faster without this code.
  if (!head.includes("link")) return undefined;

  const { isLink, isLinkFile, parseLink, parseLinkFile } = await import("@quorate/sdk/internal/links");
  if (!isPath) return isLink(argument) ? parseLink(argument) : undefined;

  const { readTextFile } = await import("../../input/json-file.ts");
  return isLinkFile(head) ? parseLinkFile(readTextFile(argument, "link's file", MAX_FILE_BYTES)) : undefined;
}

async function readHead(path: string): Promise<string> {
  // Reading from a pipe would take the bytes from whoever it's meant for.
  if (!statSync(path).isFile()) return "";

  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
    return buffer.toString("utf8", 0, bytesRead);
  } finally {
    await file.close();
  }
}
