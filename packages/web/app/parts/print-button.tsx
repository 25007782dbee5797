import { Printer } from "lucide-react";
import type { ReactNode } from "react";
import { Button } from "../ui/index.ts";

/** Prints the page. */
export function PrintButton({ isSmall = false }: { readonly isSmall?: boolean }): ReactNode {
  return (
    <Button isSmall={isSmall} onPress={() => void (parent === window ? print() : printCopy())}>
      <Printer size={16} aria-hidden />
      Print
    </Button>
  );
}

/** A Safe's frame may not open the print dialog, but may open a window that can. */
async function printCopy(): Promise<void> {
  const copy = open();
  if (copy === null) return print();

  const { document: page } = copy;
  const styles = [...document.querySelectorAll<HTMLLinkElement>("link[rel=stylesheet]")].map(({ href }) =>
    Object.assign(page.createElement("link"), { rel: "stylesheet", href }),
  );
  const loads = styles.map((link) => new Promise((done) => Object.assign(link, { onload: done, onerror: done })));

  page.title = document.title;
  page.head.append(...styles);
  page.body.append(page.importNode(document.querySelector("main") as HTMLElement, true));

  await Promise.all(loads);
  copy.print();
}
