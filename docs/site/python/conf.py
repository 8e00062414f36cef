"""Sphinx settings for the API reference of the Python client."""

import builtins
import re

from docutils.nodes import document
from sphinx.addnodes import pending_xref
from sphinx.application import Sphinx

project = "Holdfast for Python"
extensions = ["sphinx.ext.autodoc"]
default_role = "code"
add_module_names = False
maximum_signature_line_length = 80
toc_object_entries_show_parents = "hide"
autodoc_default_options = {
    "members": True,
    "undoc-members": True,
    "inherited-members": "BaseException, dict, object, tuple",
}
html_title = project
html_static_path = ["static"]
html_copy_source = False
html_show_copyright = False
html_sidebars = {"**": ["searchfield.html", "localtoc.html"]}
html_theme_options = {"font_family": "sans-serif", "page_width": "1200px", "sidebar_width": "300px"}


def correct_return_type(
    app: Sphinx, kind: str, name: str, member: object, options: object, signature: str | None, returns: str | None
) -> tuple[str | None, str] | None:
    """Blocking methods copy the annotations of their asyncio counterparts, but return the blocking types."""
    if not returns or ".Async" in name:
        return None
    returns = re.sub(r"AsyncGenerator\[(.+), None]", r"Iterator[\1]", returns)
    returns = re.sub(r"\S*Opening\[(.+)]", r"\1", returns)
    return signature, re.sub(r"(\._\w+)?\.Async", ".", returns)


def unlink_builtins(app: Sphinx, page: document) -> None:
    """Keeps a type such as `bytes` from linking to an attribute of the same name."""
    for link in list(page.findall(pending_xref)):
        if hasattr(builtins, link["reftarget"]):
            link.replace_self(link.children)


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", unlink_builtins)
    app.connect("autodoc-process-signature", correct_return_type)
