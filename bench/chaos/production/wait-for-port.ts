import { once } from "node:events";
import { connect } from "node:net";
import { until } from "@quorate/testkit";

/** A program may log that it has started before it listens. */
export async function waitForPort(port: number): Promise<void> {
  const accepts = async (): Promise<boolean> => {
    const socket = connect(port, "127.0.0.1");
    await once(socket, "connect");
    socket.destroy();
    return true;
  };
  await until(accepts, { what: `port ${port}`, timeoutMs: 60_000 });
}
