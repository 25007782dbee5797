const { createHash } = require("node:crypto");

// SHA-256 of text or bytes, in hex, as `sha256sum` prints it.
function sha256(data) {
  return createHash("sha256").update(data).digest("hex");
}

// Ethereum's Keccak-256 of each message. All are hex of one length, which is a multiple of 16.
function keccak256(messages) {
  const bytes = new Uint8Array(messages[0].length / 2);
  const view = new DataView(bytes.buffer);
  return messages.map((hex) => {
    for (let at = 0; at < hex.length; at += 16) view.setBigUint64(at >> 1, BigInt(`0x${hex.slice(at, at + 16)}`));
    return createHash("keccak-256").update(bytes).digest("hex");
  });
}
