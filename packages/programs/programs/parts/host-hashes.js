const { createHash } = require("node:crypto");

// SHA-256 of text or bytes, in hex, as `sha256sum` prints it.
function sha256(data) {
  return createHash("sha256").update(data).digest("hex");
}

// Ethereum's Keccak-256 of each message. All are hex of one length.
function keccak256(messages) {
  // They're copied 16 digits at a time.
  const size = messages[0].length;
  const padding = "0".repeat(-size & 15);
  const view = new DataView(new ArrayBuffer((size + padding.length) / 2));
  const bytes = new Uint8Array(view.buffer, 0, size / 2);
  return messages.map((message) => {
    const hex = message + padding;
    for (let at = 0; at < hex.length; at += 16) view.setBigUint64(at >> 1, BigInt(`0x${hex.slice(at, at + 16)}`));
    return createHash("keccak-256").update(bytes).digest("hex");
  });
}
