// A script sends the form, because a page that answers a POST can be posted again from the history.
import { guardScreen } from "./shared-device.js";

const FAILED = { form: "We can't check your income right now. Please try again in a minute." };

const form = document.querySelector("#application");
const submit = form.querySelector("button");

function showErrors(errors) {
  for (const note of form.querySelectorAll(".error")) note.textContent = errors[note.id.replace("-error", "")] ?? "";
  for (const input of form.querySelectorAll("input")) input.ariaInvalid = `${input.name in errors}`;
  form.querySelector("[aria-invalid=true]")?.focus();
}

function clear() {
  form.reset();
  showErrors({});
  submit.disabled = false;
}

async function apply(event) {
  event.preventDefault();
  submit.disabled = true;

  const { url, errors = FAILED } = await fetch("/apply", {
    method: "POST",
    body: new URLSearchParams(new FormData(form)),
  })
    .then((response) => response.json())
    .catch(() => ({}));
  if (url !== undefined) return location.assign(url);

  showErrors(errors);
  submit.disabled = false;
}

async function showIdentifier() {
  const { identifier } = await (await fetch("/identifier")).json();
  if (identifier) document.querySelector("#identifier").textContent = identifier[0].toUpperCase() + identifier.slice(1);
}

form.addEventListener("input", guardScreen(clear));
form.addEventListener("submit", apply);
addEventListener("pagehide", clear);
submit.disabled = false;
await showIdentifier();
