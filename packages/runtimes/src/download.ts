const IDLE_MS = 30_000;

/** Counts for all downloads, because a server may hold one file back while it sends another. */
let chunks = 0;

/**
 * Fetches an interpreter's file, and gives up once nothing arrives for a whole interval. Servers set
 * `Content-Encoding`, so browsers decompress it. A static export has gzip files instead.
 */
export async function download(url: URL): Promise<Uint8Array> {
  const stop = new AbortController();
  let seen = chunks;
  const timer = setInterval(() => {
    if (seen === chunks) stop.abort();
    seen = chunks;
  }, IDLE_MS);

  const counter = new TransformStream({
    transform(chunk, output) {
      chunks++;
      output.enqueue(chunk);
    },
  });

  try {
    const { signal } = stop;
    const body = (await fetch(url, { signal })).body?.pipeThrough(counter, { signal });
    const content = url.pathname.endsWith(".bin") ? body?.pipeThrough(new DecompressionStream("gzip")) : body;
    return new Uint8Array(await new Response(content).arrayBuffer());
  } finally {
    clearInterval(timer);
  }
}
