import { findEncodingDoubt } from "@quorate/tables/internal";
import { type ReactNode, Suspense, use, useMemo } from "react";
import { Select } from "../ui/index.ts";

type Props = { readonly value: string | undefined; readonly onChange: (encoding: string) => void };

/** Asks for the encoding of a reader's table, unless the file shows it. */
export default function EncodingChoice({ file, ...props }: Props & { readonly file: File }): ReactNode {
  const doubt = useMemo(async () => await findEncodingDoubt(new Uint8Array(await file.arrayBuffer())), [file]);
  return (
    <Suspense>
      <Readings doubt={doubt} {...props} />
    </Suspense>
  );
}

function Readings({
  doubt,
  value,
  onChange,
}: Props & { readonly doubt: ReturnType<typeof findEncodingDoubt> }): ReactNode {
  const readings = use(doubt)?.readings;
  if (readings === undefined) return undefined;

  const options = readings.map(({ value, meaning }) => ({ id: String(value), label: meaning }));
  return <Select label="Which spelling is right?" options={options} value={value ?? ""} onChange={onChange} />;
}
