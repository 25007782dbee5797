import { expect, test } from "./fixtures.ts";

test("a story's click reaches a button that moves while it's pressed", async ({ visit }) => {
  const { page, open } = await visit();
  await open("#/request");
  const button = page.getByRole("button", { name: "Examples with public data" });

  await button.hover();
  await page.mouse.down();
  await button.evaluate((element) => element.style.setProperty("margin-top", "200px"));
  await page.mouse.up();

  await expect(button).toHaveAttribute("aria-expanded", "true");
});
