/** Copies text. Resolves with whether that worked. */
export async function copyText(text: string): Promise<boolean> {
  // A frame, such as a Safe's, has no permission for the Clipboard API.
  if (parent !== window && copyWithEvent(text)) return true;

  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copyWithEvent(text);
  }
}

function copyWithEvent(text: string): boolean {
  const fill = (event: ClipboardEvent): void => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };

  document.addEventListener("copy", fill);
  const isCopied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return isCopied;
}
