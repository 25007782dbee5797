import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { isCid, MAX_BLOCK_BYTES, unixSeconds } from "@quorate/core/internal";
import { createConcurrencyLimiter, readBody } from "@quorate/service/internal";
import { relayError, routes, verifyUpload } from "@quorate/wire/internal";
import type { Request, RequestHandler, Response, Router } from "express";
import type { Uploader } from "../admission/blocks.ts";
import { type RelayContext, spendRead } from "./context.ts";
import { methodNotAllowed } from "./errors.ts";

const RAW_TYPE = "application/vnd.ipld.raw";

/** Accepted upload types. Browsers send the second by default. */
const UPLOAD_TYPES = [RAW_TYPE, "application/octet-stream", "application/vnd.ipld.dag-pb"];

/** The empty identity-hash block, which IPFS clients use to probe a gateway. */
const PROBE_CID = "bafkqaaa";

/**
 * Mounts the block routes: uploads, and an IPFS trustless gateway for raw blocks.
 *
 * @see https://specs.ipfs.tech/http-gateways/trustless-gateway/
 */
export function mountBlocks(router: Router, context: RelayContext): void {
  router
    .route(routes.getBlock.path)
    .get((req, res) => download(req, res, context))
    .put(uploadSlots(context), async (req, res) => {
      const cid = parseCidParam(req);
      const bytes = await readBody(req, res, { most: MAX_BLOCK_BYTES, types: UPLOAD_TYPES });
      const uploader = await identify(req, cid, context);
      const isNew = await context.blocks.put(cid, bytes, uploader, unixSeconds(context.clock));
      context.metrics.blocks(isNew ? "stored" : "duplicate");
      res.status(isNew ? 201 : 200).json({ cid, size: bytes.byteLength, duplicate: !isNew });
    })
    .all(methodNotAllowed("GET, HEAD, PUT"));
  router
    .route(routes.getBlockState.path)
    .get(async (req, res) => {
      const cid = parseCidParam(req);
      const found = await context.blocks.find(cid, unixSeconds(context.clock));
      if (found === undefined) throw notFound(cid);
      // Requesters rely on this response to skip an upload or to pay.
      (await readVerified(req, cid, found.size, context)).destroy();
      res.set("Cache-Control", "no-store").json(found);
    })
    .all(methodNotAllowed("GET"));
}

/** An upload without a valid signature isn't refused: it counts like any stranger's. */
async function identify(req: Request, cid: string, context: RelayContext): Promise<Uploader> {
  const source = context.getSource(req);
  for (const market of context.markets) {
    const claim = await verifyUpload(cid, req.query, market, unixSeconds(context.clock));
    if (claim === undefined) continue;
    return { source, isTrusted: await context.trust.isTrusted(claim.sender), isResult: claim.purpose === "result" };
  }
  return { source, isTrusted: false, isResult: false };
}

function notFound(cid: string): Error {
  return relayError("BLOCK_NOT_FOUND", `The block ${cid} isn't here. It was never uploaded, or it has expired.`);
}

/** Reads a recorded block and verifies its bytes. */
async function readVerified(req: Request, cid: string, size: number, context: RelayContext): Promise<Readable> {
  spendRead(req, size, context);
  const file = await context.blocks.read(cid);
  if (file !== undefined) return file;
  context.logger.error("block_damaged", { cid });
  context.metrics.damaged();
  throw relayError("BLOCK_NOT_FOUND", `The block ${cid} was lost or damaged. Upload it again.`);
}

/** An upload in progress. */
type Upload = { readonly req: Request; readonly bytesBefore: number; readonly startedAt: number; leave(): void };

/** Bytes and time credited to every upload, so that the first packets don't decide which is slowest. */
const HEAD_START = { bytes: 65_536, ms: 1_000 };

function getSpeed({ req, bytesBefore, startedAt }: Upload): number {
  const bytes = req.socket.bytesRead - bytesBefore + HEAD_START.bytes;
  return bytes / (performance.now() - startedAt + HEAD_START.ms);
}

/**
 * Limits concurrent uploads, which are buffered until verified. A source without a slot evicts the slowest upload, so
 * that trickling clients can't hold slots.
 */
function uploadSlots({ config, getSource: sourceOf }: RelayContext): RequestHandler {
  const { concurrentUploads: max, sourceShare } = config.limits;
  const places = createConcurrencyLimiter({ most: max, mostOfSource: (max * sourceShare) / 100 });
  const uploads = new Set<Upload>();
  const cutSlowest = (): void => {
    const [slowest] = [...uploads].filter(({ req }) => !req.complete).sort((a, b) => getSpeed(a) - getSpeed(b));
    slowest?.leave();
    slowest?.req.destroy();
  };
  return (req, res, next) => {
    parseCidParam(req);
    const source = sourceOf(req);
    if (places.size >= max && places.of(source) === 0) cutSlowest();
    const leave = places.take(source);
    if (leave === undefined) {
      throw relayError("RELAY_BUSY", "The relay is busy with other uploads. Try again soon.");
    }
    const upload: Upload = { req, bytesBefore: req.socket.bytesRead, startedAt: performance.now(), leave };
    uploads.add(upload);
    res.once("close", () => {
      uploads.delete(upload);
      leave();
    });
    next();
  };
}

async function download(req: Request, res: Response, context: RelayContext): Promise<void> {
  if (!asksForRaw(req)) {
    throw relayError("NOT_ACCEPTABLE", `Only raw blocks are served: ask with ?format=raw or Accept: ${RAW_TYPE}.`);
  }
  if (req.params.cid === PROBE_CID) return void blockHead(res, PROBE_CID, 0).end();
  const cid = parseCidParam(req);
  const size = (await context.blocks.find(cid, unixSeconds(context.clock)))?.size;
  if (size === undefined) {
    if (/(^|[\s,])only-if-cached\b/i.test(req.get("cache-control") ?? "")) {
      throw relayError("BLOCK_NOT_CACHED", `The block ${cid} is not here.`);
    }
    throw notFound(cid);
  }
  if (isNotModified(req, cid)) return void blockHead(res, cid, undefined).status(304).end();
  if (req.method === "HEAD") return void blockHead(res, cid, size).end();
  // Open the file before responding, so that a lost file gives an error instead of a truncated response.
  const file = await readVerified(req, cid, size, context);
  try {
    await pipeline(file, blockHead(res, cid, size));
  } catch (error) {
    context.logger.debug("download_cut", { cid, error });
    res.destroy();
    // Don't start a pipeline for a client that has disconnected.
    file.destroy();
  }
}

/** `format` takes precedence over `Accept`, as the specification recommends. */
function asksForRaw(req: Request): boolean {
  const { format } = req.query;
  return format === undefined ? (req.get("accept") ?? "").includes(RAW_TYPE) : format === "raw";
}

function isNotModified(req: Request, cid: string): boolean {
  const tags = (req.get("if-none-match") ?? "").split(",").map((tag) => tag.trim().replace(/^W\//, ""));
  return tags.includes(toEtag(cid)) || tags.includes("*");
}

function toEtag(cid: string): string {
  return `"${cid}.raw"`;
}

function blockHead(res: Response, cid: string, size: number | undefined): Response {
  const { filename } = res.req.query;
  res.set({
    "Content-Type": RAW_TYPE,
    "Content-Disposition": attachment(typeof filename === "string" && filename !== "" ? filename : `${cid}.bin`),
    "Cache-Control": "public, max-age=29030400, immutable",
    ETag: toEtag(cid),
    "X-Ipfs-Path": `/ipfs/${cid}`,
    "X-Ipfs-Roots": cid,
    Vary: "Accept",
  });
  if (size !== undefined) res.set("Content-Length", String(size));
  return res;
}

/** Builds the download's filename header. Non-ASCII characters and quotes go in an RFC 8187 parameter. */
function attachment(name: string): string {
  const short = name.slice(0, 255).toWellFormed();
  const plain = short.replace(/[^ -~]|["\\]/g, "_");
  const encoded = encodeURIComponent(short).replace(/['()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16)}`);
  return `attachment; filename="${plain}"${plain === short ? "" : `; filename*=UTF-8''${encoded}`}`;
}

function parseCidParam(req: Request): string {
  const { cid } = req.params;
  if (typeof cid === "string" && isCid(cid)) return cid;
  throw relayError("INVALID_CID", "Blocks are named by CIDv1 in base32, codec raw or dag-pb, hash SHA-256.");
}
