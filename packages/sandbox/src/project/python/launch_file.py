
def describe_script() -> str:
    """The first argument names the script. It's written again after the data, so that no encoded name replaces it."""
    name = sys.argv.pop(1)
    entry = f"{ROOT}/{name}"
    with open(name, "rb") as file:
        script = {"path": entry, "source": {"base64": base64.b64encode(file.read()).decode()}}

    search_path = [os.path.dirname(entry), SITE]
    return json.dumps({"entry": entry, "cwd": ROOT, "searchPath": search_path, "folders": [], "files": [script]})


launch(describe_script())
