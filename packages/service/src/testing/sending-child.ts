// Takes an account's lock and holds it until killed.
import { fileSendingStore } from "@quorate/core/node";

await fileSendingStore(process.argv[2] as string).alone("1-0xd", async () => {
  process.stdout.write("ready\n");
  await new Promise((resolve) => setTimeout(resolve, 600_000));
});
