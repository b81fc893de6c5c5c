// Starts the page.
import "./css/index.css";
import { render } from "preact";
import { startSession } from "./api/client";
import { App } from "./frame/App";
import { followCluster } from "./live/cluster";
import { connect } from "./live/connection";

startSession();
connect();
followCluster();
render(<App />, document.body);
