import { expect, test } from "./support/fixtures.ts";

/** The local chain makes a block every second. */
const BLOCKS = { settling: 20, counted: 50 };

test("an idle page makes at most one RPC request per two seconds, and catches up when it's used", async ({
  visit,
  market,
}) => {
  const { page, open } = await visit({ wallet: { isConnected: true }, isIdle: true });
  const waitForBlocks = async (blocks: number): Promise<bigint> => {
    const target = (await market.client.getBlockNumber()) + BigInt(blocks);
    await expect.poll(() => market.client.getBlockNumber(), { intervals: [1_000] }).toBeGreaterThanOrEqual(target);
    return target;
  };
  let calls = 0;
  page.on("request", (request) => {
    if (request.url().startsWith(market.rpc) && request.method() === "POST")
      calls += [request.postDataJSON()].flat().length;
  });

  // The page with the most to read.
  await open("#/account");
  await expect(page.getByText(/^Nothing yet/)).toBeVisible();
  await waitForBlocks(BLOCKS.settling);
  calls = 0;
  const last = await waitForBlocks(BLOCKS.counted);
  test.info().annotations.push({ type: "RPC requests", description: `${calls} in ${BLOCKS.counted} blocks` });
  expect(calls).toBeLessThanOrEqual(BLOCKS.counted / 2);

  await page.mouse.move(10, 10);
  const readBlock = async (): Promise<number> =>
    Number(/Block (\d+),/.exec((await page.getByRole("contentinfo").textContent()) ?? "")?.[1]);
  await expect.poll(readBlock).toBeGreaterThan(Number(last));
});
