"""The documentation of the options in module_utils/karctl.py."""


class ModuleDocFragment:
    DOCUMENTATION = """
options:
  socket:
    description: The socket of kard on the host that runs the task.
    type: path
requirements:
  - karctl 0.4 or later on the host that runs the task
"""

    REMOTE = """
options:
  server:
    description:
      - The HTTPS URLs of one or more nodes, to use instead of the local kard. The first that responds is used.
      - karctl also reads C(KAR_SERVER), C(KAR_TOKEN), C(KAR_TOKEN_FILE) and C(KAR_CA_FILE) from its environment.
    type: list
    elements: str
  token:
    description: An API token for I(server). It is not logged, and appears on no command line.
    type: str
  token_file:
    description: A file that has the API token, on the host that runs the task.
    type: path
  ca_file:
    description: A file that has the output of C(karctl https anchor), on the host that runs the task.
    type: path
"""
