import { lazy, type ReactNode, Suspense, useState } from "react";
import { Disclosure, Wait } from "../../../ui/index.ts";
import type { Terms } from "../terms/use-terms.ts";
import type { Order } from "./order.ts";

const AdvancedOptions = lazy(() => import("./advanced-options.tsx"));

/** The options whose defaults suit most jobs. They're folded unless one has a problem, and load when they're opened. */
export function Advanced({ order, terms }: { readonly order: Order; readonly terms: Terms }): ReactNode {
  const [wasOpened, setOpened] = useState(Object.keys(terms.problems).length > 0);
  return (
    <Disclosure title="Advanced" isOpenAtFirst={wasOpened} onOpen={() => setOpened(true)}>
      <Suspense fallback={<Wait isBrief>Loading it</Wait>}>
        {wasOpened && <AdvancedOptions order={order} terms={terms} />}
      </Suspense>
    </Disclosure>
  );
}
