import type { Locator } from "@playwright/test";
import decodeQR from "qr/decode.js";

/** What a phone's camera reads of a QR code on a page. */
export async function readCode(code: Locator): Promise<string> {
  const picture = (await code.screenshot()).toString("base64");
  const page = await code.page().context().browser()?.newPage();
  if (page === undefined) throw new Error("there is no browser");
  const pixels = await page.evaluate(async (png) => {
    const bitmap = await createImageBitmap(await (await fetch(`data:image/png;base64,${png}`)).blob());
    const { width, height } = bitmap;
    const canvas = new OffscreenCanvas(width, height).getContext("2d");
    canvas?.drawImage(bitmap, 0, 0);
    // Playwright takes seconds to pass an array of this size, and a scripted market in this process stalls meanwhile.
    return { width, height, data: canvas?.getImageData(0, 0, width, height).data.join() ?? "" };
  }, picture);
  await page.close();
  return decodeQR({ ...pixels, data: Uint8Array.from(pixels.data.split(","), Number) });
}
