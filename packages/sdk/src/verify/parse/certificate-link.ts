import { fromLinkPart, toDenseLinkPart, utf8 } from "@quorate/core/internal";

/** What precedes a certificate in a link. */
export const ROUTE = "#/certificate/";

/** The prefix of links since version 2. */
const PREFIX = "2";

/**
 * Text that most certificates contain, as a preset dictionary for deflate. It's part of the link format: changing one
 * character breaks every link that was made.
 */
const DICTIONARY = utf8(
  [
    '"hashes":["0x","parts":[{"bytes":{"text":"},"index":0,"name":"","salt":"0x"shared":{',
    'block , for the unnamed draw round  of the test beacon of drand quicknet, for the draw \\\\\\"\\\\\\", signature ',
    '{"blocks":{"opened":,"settled":},"chainId":,"market":"0x","package":{"bytes":{"text":"QRTPKG\\u0001\\n\\u0000\\u0000\\u0001',
    '{\\"args\\":[\\"seats=\\",\\"seed=0x\\",\\"from=\\"],\\"engine\\":{\\"name\\":\\"quickjs\\",\\"version\\":\\"0.32.0+7\\"},\\"env\\":{},',
    '\\"limits\\":{\\"fuel\\":100000000000,\\"memoryBytes\\":268435456,\\"outputBytes\\":4194304,\\"wallTimeMs\\":60000},',
    '\\"program\\":\\"draw.js\\",\\"version\\":1}\\u0000\\u0000\\u0000\\u0002\\u0000\\u0007draw.js\\u0000\\u0000\\u0000\\u0000\\u0000\\blist.csv',
    '"},"contentKey":"0x","ready":""},"request":{"bond":"000000","callback":"0x0000000000000000000000000000000000000000",',
    '"callbackGas":0,"calloutBps":1000,"carrierFee":"00000","commitWindow":3600,"contentHash":"0x","encryptionKey":"0x","expiry":17,',
    '"flags":0,"nonce":"","packageHash":"0x","priceCeiling":"000000","quorum":2,"requester":"0x","requirementsHash":"0x",',
    '"revealWindow":3600,"seats":3,"shadows":0,"spares":1,"standbyBps":500,"token":"0x"},',
    '"result":{"text":"{\\n  \\"names\\": ,\\n  \\"listHash\\": \\"\\",\\n  \\"seedFrom\\": \\"\\",\\n  \\"seed\\": \\"\\",\\n  \\"key\\": \\"\\",\\n',
    '  \\"winners\\": [\\n    {\\n      \\"place\\": 1,\\n      \\"number\\": ,\\n      \\"of\\": ,\\n      \\"name\\": \\"\\"\\n    },\\n    {\\n',
    '    }\\n  ]\\n}\\n"},"resultKey":"0x","title":"","type":"quorate-certificate","version":2}',
  ].join(""),
);

/** Packs a certificate's JSON for a link. */
export function packLink(json: unknown, version: number): string {
  if (version === 1) return toDenseLinkPart(json);
  return `${PREFIX}${toDenseLinkPart(packContents(json), DICTIONARY)}`;
}

/**
 * Reverses {@link packLink}, for the first of these untrusted parts that is whole.
 *
 * @throws Error when it isn't packed JSON.
 */
export function unpackPastedLink(parts: readonly string[]): unknown {
  for (const part of parts) {
    try {
      return unpackLink(part);
    } catch {
      // It's cut off, or has the first word of the next line.
    }
  }
  throw new Error("The text has no whole link.");
}

function unpackLink(part: string): unknown {
  if (!part.startsWith(`${PREFIX}.`)) return fromLinkPart(part);
  return unpackContents(fromLinkPart(part.slice(PREFIX.length), DICTIONARY));
}

/** Turns the base64 in a certificate's JSON back into text, because deflate finds no repetitions in base64. */
export function packContents(json: unknown): unknown {
  return mapContents(json, (content) => {
    const text = atob(content as string);
    return text.replaceAll(/[\n -~]/g, "").length * 4 < text.length ? { text } : content;
  });
}

/**
 * Reverses {@link packContents}.
 *
 * @throws Error for other JSON.
 */
export function unpackContents(json: unknown): unknown {
  return mapContents(json, (content) =>
    typeof content === "string" ? content : btoa((content as { readonly text: string }).text),
  );
}

/** Replaces the members that hold the bytes of a result or a file. */
function mapContents(json: unknown, map: (content: unknown) => unknown): unknown {
  return JSON.parse(JSON.stringify(json), (key, value: unknown) =>
    key === "result" || key === "bytes" ? map(value) : value,
  );
}
