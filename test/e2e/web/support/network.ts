import type { Page, Request } from "@playwright/test";

/** Holds back some of a page's requests, as a slow server would, until the returned function is called. */
export async function holdRequests(page: Page, isHeld: (request: Request) => boolean): Promise<() => void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  await page.route("**/*", async (route) => {
    if (isHeld(route.request())) await promise;
    await route.fallback();
  });
  return resolve;
}

/** Holds back a page's calls of one JSON-RPC method. */
export function holdCalls(page: Page, method: string): Promise<() => void> {
  return holdRequests(page, (request) => request.postData()?.includes(`"${method}"`) === true);
}
