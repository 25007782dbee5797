import { createRoot } from "react-dom/client";
import { App } from "./app.tsx";
import "./styles/tokens.css";
import "./styles/base.css";

/** Mounts the app. */
export function mount(): void {
  const place = document.getElementById("app");
  if (place === null) throw new TypeError("index.html has no element #app");
  createRoot(place).render(<App />);
}
