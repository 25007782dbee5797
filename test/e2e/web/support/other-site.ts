import type { BrowserContext } from "@playwright/test";

/** A site of somebody else. Its pages are made up here: nothing is asked for them. */
export const SITE = "http://harbor.localhost/";

/** Answers for the site in a browser. */
export async function playSite(context: BrowserContext): Promise<void> {
  const body = "<!doctype html><html lang='en'><title>Harbor</title><h1>Harbor</h1></html>";
  await context.route(`${SITE}**`, (route) => route.fulfill({ contentType: "text/html", body }));
}
