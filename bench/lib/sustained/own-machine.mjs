// Preloaded into each member's process. Relays have quotas per IP address, so each member connects from its own.
import { Socket } from "node:net";

const localAddress = new URL(import.meta.url).searchParams.get("address");
const { connect } = Socket.prototype;

Socket.prototype.connect = function (...args) {
  // `net.connect` passes its arguments as one array.
  const [options] = args.flat();
  if (options.host === "127.0.0.1") options.localAddress = localAddress;
  return connect.apply(this, args);
};

// An installation has no source maps, which make each error's stack slow.
process.setSourceMapsEnabled(false);
