import { checkReturnAddress } from "@quorate/sdk/internal/queries";
import { useMemo } from "react";
import { explain } from "../../lib/explain.ts";
import { useAddressQuery } from "../../lib/location.ts";

/**
 * The return URL in this page's link.
 *
 * @returns Neither, when the link names no address; `problem` when it is none to go to.
 */
export function useReturnAddress(askerName?: string | undefined): {
  readonly back?: string;
  readonly problem?: string;
} {
  const [parameters] = useAddressQuery();
  const back = parameters.get("back");
  return useMemo(() => {
    if (back === null) return {};
    try {
      return { back: checkReturnAddress(back, askerName) };
    } catch (error) {
      return { problem: explain(error).message };
    }
  }, [back, askerName]);
}
